//! The entry point of the binary.

use std::process::ExitCode;

fn main() -> ExitCode {
    kubectl_zk::main(std::env::args_os()).into()
}
