//! Commands for the tokens of programs.

use carrel_proto::client::new_request_id;
use carrel_proto::v1;
use clap::Subcommand;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use jiff::tz::TimeZone;

use crate::cli::accounts::role_parser;
use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::names::{self, short};
use crate::cli::table::{table, words};
use crate::cli::time::{days_from_now, shown, shown_date};

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum TokenCommands {
    /// Manage tokens for programs, such as a gate or a portal (admins only)
    #[command(subcommand)]
    Token(TokenAction),
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum TokenAction {
    /// Create a token and print it; it is shown only once
    #[command(after_help = "\
A program has an account of its own, which has no password. The token may do what the role of the account allows and \
what its scopes include: read (always), book, staff, admin. The program sends it as \"authorization: Bearer TOKEN\".

Examples:
  carrel token create gate --title 'Entrance gate' --role kiosk --scope book
  carrel token create reports --title 'Monthly report' --role auditor --days 30")]
    Create {
        /// Name of the program's account, which is created if it does not exist
        #[arg(value_parser = names::user_id)]
        name: String,
        /// Purpose of the token
        #[arg(long, value_name = "TEXT")]
        title: String,
        /// Scope of the token; may be repeated
        #[arg(long = "scope", value_name = "SCOPE", value_parser = scope_parser())]
        scopes: Vec<v1::Scope>,
        /// Role of the account [default: patron for a new account]
        #[arg(long, value_parser = role_parser(), ignore_case = true)]
        role: Option<v1::Role>,
        /// Branch that a librarian's account works for; may be repeated
        #[arg(long = "branch", value_name = "B", value_parser = names::branch, requires = "role")]
        branches: Vec<String>,
        /// Days until the token ends
        #[arg(long, value_name = "N", default_value_t = 365, value_parser = clap::value_parser!(u16).range(1..=730))]
        days: u16,
    },
    /// List tokens with their last use
    List,
    /// End a token at once
    Revoke {
        /// Id of the token, as listed by `carrel token list`
        #[arg(value_name = "TOKEN")]
        token: String,
    },
}

fn scope_parser() -> impl TypedValueParser<Value = v1::Scope> {
    PossibleValuesParser::new(["read", "book", "staff", "admin"]).map(|name| {
        v1::Scope::from_str_name(&format!("SCOPE_{}", name.to_uppercase())).expect("every name above is a scope")
    })
}

pub(in crate::cli) async fn run(
    context: &Context,
    TokenCommands::Token(command): TokenCommands,
) -> Result<(), CliError> {
    match command {
        TokenAction::Create { name, title, scopes, role, branches, days } => {
            let request = v1::CreateTokenRequest {
                user_id: name,
                role: role.unwrap_or_default().into(),
                branches,
                title,
                scopes: scopes.into_iter().map(Into::into).collect(),
                expire_time: Some(days_from_now(days)),
            };
            let response = context.wait(context.client()?.create_token(request)).await?;
            context.answer(&response, || {
                format!("Token {} created. It is shown only once:\n{}", short(&response.name), response.token)
            })
        }
        TokenAction::List => list(context).await,
        TokenAction::Revoke { token } => {
            let name = format!("tokens/{}", token.trim_start_matches("tokens/"));
            let request = v1::RevokeTokenRequest { request_id: new_request_id(), name };
            let response = context.wait(context.client()?.revoke_token(request)).await?;
            context.answer(&response, || "The token has ended.".into())
        }
    }
}

async fn list(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.list_tokens(v1::ListTokensRequest::default())).await?;
    context.answer(&response, || {
        let here = TimeZone::system();
        let row = |token: &v1::Token| {
            let scopes: Vec<String> = token.scopes().map(|scope| words(scope.as_str_name(), "SCOPE_")).collect();
            let used = match &token.last_use_time {
                None => "never".to_owned(),
                some => shown(some.as_ref(), &here),
            };
            let until = shown_date(token.expire_time.as_ref(), &here);
            [short(&token.name), short(&token.user), token.title.clone(), scopes.join(", "), until, used]
        };
        let rows = response.tokens.iter().map(row).collect();
        table(["TOKEN", "USER", "FOR", "SCOPES", "UNTIL", "LAST USED"], rows, "There are no tokens.")
    })
}
