//! Commands for people who have forgotten their password: users reset-password, reset-password.

use carrel_proto::v1;
use jiff::tz::TimeZone;

use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::names::short;
use crate::cli::time::shown;

/// Prints a code that staff hand to the person.
pub(in crate::cli) async fn offer(context: &Context, user: String) -> Result<(), CliError> {
    let request = v1::OfferPasswordResetRequest { user: user.clone() };
    let response = context.wait(context.client()?.offer_password_reset(request)).await?;
    context.answer(&response, || {
        let (name, code) = (short(&user), &response.code);
        let until = shown(response.expire_time.as_ref(), &TimeZone::system());
        let page = if response.url.is_empty() { String::new() } else { format!("  {}\nor\n", response.url) };
        format!(
            "{name} can set a new password once, until {until}, with:\n{page}  carrel reset-password {name} --code {code}"
        )
    })
}

/// Sets a new password with a code from staff or from a mail.
pub(in crate::cli) async fn reset(
    context: &Context,
    user_id: String,
    code: String,
    new_password: String,
) -> Result<(), CliError> {
    let request = v1::ResetPasswordRequest { user_id: user_id.clone(), code, new_password };
    let response = context.wait(context.anonymous().reset_password(request)).await?;
    context.answer(&response, || format!("The password is changed. Log in with: carrel login {user_id}"))
}

/// Asks for a code by mail.
pub(in crate::cli) async fn ask(context: &Context, user_id: String) -> Result<(), CliError> {
    let request = v1::AskPasswordResetRequest { user_id: user_id.clone() };
    let response = context.wait(context.anonymous().ask_password_reset(request)).await?;
    context.answer(&response, || {
        format!(
            "If the library knows an e-mail address of {user_id}, a code is on its way there. Then use: \
             carrel reset-password {user_id} --code CODE"
        )
    })
}
