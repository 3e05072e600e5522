//! The attribute that declares a live test. `harness/declaration.rs` describes its arguments.

use proc_macro::Delimiter;
use proc_macro::Group;
use proc_macro::TokenStream;
use proc_macro::TokenTree;

/// Keeps the function as it is, and passes its name and the arguments to the harness's `declare!`.
#[proc_macro_attribute]
pub fn live_test(arguments: TokenStream, mut function: TokenStream) -> TokenStream {
    let tokens = function.clone().into_iter();
    let name = tokens.skip_while(|it| it.to_string() != "fn").nth(1);
    let input = name.into_iter().chain(arguments).collect();
    function.extend("crate::harness::declaration::declare!".parse::<TokenStream>());
    function.extend([TokenTree::from(Group::new(Delimiter::Brace, input))]);
    function
}
