//! A message or a hint, in which commands, settings and consents stay typed until it is printed.
//!
//! These types do not implement `Display`, so `format!` cannot drop a command's namespace or name a
//! flag to the user of a file. `text!` takes its place.

pub(crate) mod shell;
pub(crate) mod wording;

use std::cell::RefCell;
use std::cmp::Ordering;
use std::fmt;
use std::fmt::Display;
use std::fmt::Write as _;
use std::ops::Add;
use std::ops::AddAssign;

use crate::text::shell::quote;
use crate::text::wording::Notation;
use crate::text::wording::Scope;
use crate::text::wording::Wording;

/// Builds a [`Text`] like `format!`. A typed value must be an argument for `{}`, and only a plain
/// one can be captured, as in `{name}`. Only a captured value can have a width or a precision.
macro_rules! text {
    ($template:literal $(, $argument:expr)* $(,)?) => {
        match $crate::text::Draft::default() {
            ref draft => draft.write(format_args!($template $(, draft.argument({
                #[allow(unused_imports, reason = "the caller may have imported it")]
                use $crate::text::ToText as _;
                $argument.to_text()
            }))*)),
        }
    };
}
pub(crate) use text;

/// Words for the user. Only a [`Wording`] turns them into a string. Texts compare as a user of flags
/// reads them, however they were built.
#[derive(Clone, Debug, Default)]
pub struct Text(Vec<Part>);

#[derive(Clone, Debug)]
enum Part {
    Plain(String),
    /// The flags that end a suggested command.
    Flags(Scope),
    /// The words for the users of flags, of a file and of the chart.
    Choice([Text; 3]),
    /// The words for `--force`, unless the wording limits it.
    Force(Text),
}

/// A value that can be part of a `Text`.
pub trait ToText {
    fn to_text(&self) -> Text;
}

impl Text {
    /// Returns words that depend on the form in which the user states settings.
    pub(crate) fn by_notation<T: Into<Self>>(words: impl Fn(Notation) -> T) -> Self {
        let all = [Notation::Flags, Notation::File, Notation::Chart];
        Self(vec![Part::Choice(all.map(|it| words(it).into()))])
    }

    /// Like `by_notation`, if a file and the chart need the same words.
    pub(crate) fn flags_or_file(flags: impl Into<Self>, file: impl Into<Self>) -> Self {
        let file = file.into();
        Self(vec![Part::Choice([flags.into(), file.clone(), file])])
    }

    pub(crate) fn command(line: &str, scope: Scope) -> Self {
        Self::from(line) + Self(vec![Part::Flags(scope)])
    }

    pub(crate) fn force(unlimited: Self) -> Self {
        Self(vec![Part::Force(unlimited)])
    }

    pub(crate) fn join(items: impl IntoIterator<Item = impl Into<Self>>, separator: &str) -> Self {
        let items = items.into_iter().map(Into::into);
        let joined = items.reduce(|all, next| all + separator + next);
        joined.unwrap_or_default()
    }

    pub(crate) fn non_empty(self) -> Option<Self> {
        (!self.0.is_empty()).then_some(self)
    }

    /// Returns the words for one notation, whichever the running verb has.
    pub(crate) fn in_notation(self, notation: Notation) -> Self {
        let choose = |part| match part {
            Part::Choice(all) => all[notation as usize].clone().in_notation(notation),
            part => Self(vec![part]),
        };
        Self::join(self.0.into_iter().map(choose), "")
    }

    /// Returns the words for a user of flags, with commands that name no cluster. They suit a
    /// comparison, or an error of the command line.
    pub fn unscoped(&self) -> String {
        self.render(&Wording::default())
    }

    pub(crate) fn render(&self, wording: &Wording) -> String {
        let render = |part: &Part| match (part, &wording.limited_force) {
            (Part::Plain(words), _) | (Part::Force(_), Some(words)) => words.clone(),
            (Part::Force(unlimited), None) => unlimited.render(wording),
            (Part::Choice(all), _) => all[wording.notation as usize].render(wording),
            (Part::Flags(scope), _) => {
                let arguments = wording.arguments(*scope).into_iter();
                arguments.map(|it| " ".to_owned() + &quote(&it)).collect()
            }
        };
        self.0.iter().map(render).collect()
    }
}

impl<T: Into<Self>> AddAssign<T> for Text {
    fn add_assign(&mut self, other: T) {
        self.0.extend(other.into().0);
    }
}

impl Ord for Text {
    fn cmp(&self, other: &Self) -> Ordering {
        let wording = Wording::default().in_namespace("NAMESPACE");
        self.render(&wording).cmp(&other.render(&wording))
    }
}

impl PartialOrd for Text {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Text {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Text {}

impl<T: Into<Self>> Add<T> for Text {
    type Output = Self;

    fn add(mut self, other: T) -> Self {
        self += other;
        self
    }
}

impl<T: Display + ?Sized> ToText for T {
    fn to_text(&self) -> Text {
        self.to_string().into()
    }
}

impl From<String> for Text {
    fn from(words: String) -> Self {
        let part = (!words.is_empty()).then_some(Part::Plain(words));
        Self(part.into_iter().collect())
    }
}

impl<T: ToText + ?Sized> From<&T> for Text {
    fn from(value: &T) -> Self {
        value.to_text()
    }
}

/// `None` is the empty text.
impl<T: Into<Self>> From<Option<T>> for Text {
    fn from(words: Option<T>) -> Self {
        words.map(Into::into).unwrap_or_default()
    }
}

impl ToText for Text {
    fn to_text(&self) -> Text {
        self.clone()
    }
}

/// The state of `text!`. The template and the arguments append to one text, in their order.
#[derive(Default)]
pub(crate) struct Draft(RefCell<Text>);

struct Argument<'a>(&'a Draft, Text);

impl Draft {
    pub(crate) fn argument(&self, value: Text) -> impl Display {
        Argument(self, value)
    }

    pub(crate) fn write(mut self: &Self, template: fmt::Arguments<'_>) -> Text {
        // Appending cannot fail.
        let _ = self.write_fmt(template);
        self.0.take()
    }
}

impl fmt::Write for &Draft {
    fn write_str(&mut self, words: &str) -> fmt::Result {
        *self.0.borrow_mut() += words;
        Ok(())
    }
}

impl Display for Argument<'_> {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        *self.0.0.borrow_mut() += &self.1;
        Ok(())
    }
}

#[cfg(test)]
impl Text {
    /// Returns the words for a user of flags in the namespace of the fixtures.
    pub(crate) fn shown(&self) -> String {
        self.render(&Wording::default().in_namespace("default"))
    }
}

#[cfg(test)]
impl PartialEq<&str> for Text {
    fn eq(&self, words: &&str) -> bool {
        self.unscoped() == *words
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typed_arguments_keep_their_places_among_plain_ones() {
        let (name, count) = ("{zk}", 3);
        let setting = Text::flags_or_file("--cpu-limit", "cpuLimit");
        let command = Text::command("kubectl get pods", Scope::Namespace);
        let text = text!(
            "{name} has {count:02}: set {}, {} or {}",
            setting,
            7,
            command
        );
        assert_eq!(
            text.shown(),
            "{zk} has 03: set --cpu-limit, 7 or kubectl get pods -n default"
        );
        assert_eq!(
            text.in_notation(Notation::Chart),
            "{zk} has 03: set cpuLimit, 7 or kubectl get pods"
        );
    }

    #[test]
    fn the_same_words_are_equal_however_they_were_joined() {
        assert_eq!(text!("a{}{}", "", "b") + "c", Text::from("abc"));
        assert_eq!(Text::join([""; 1], ", ").non_empty(), None);
        let command = |scope| Text::command("kubectl zk update zk", scope);
        let advice = Text::flags_or_file(command(Scope::Namespace), "edit the file");
        assert_eq!(advice, command(Scope::Namespace));
        assert_ne!(advice, command(Scope::Cluster));
        let later = Text::from("kubectl zk update zk -o json");
        assert!(advice < later);
    }
}
