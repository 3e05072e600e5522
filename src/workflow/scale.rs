//! Changes the number of voters and observers.
