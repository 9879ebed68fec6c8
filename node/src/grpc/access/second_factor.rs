//! Checks one-time codes. The step of a code goes into the log with the request, and counts there once.

use std::time::SystemTime;

use carrel_domain::id::UserId;
use carrel_domain::second_factor::SecondFactor;
use carrel_domain::state::State;
use tonic::Status;

use crate::convert::refusal;
use crate::one_time_code;

/// Reason why a right password is not enough.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::grpc) enum CodeProblem {
    Missing,
    /// The code is wrong, too old or used.
    Wrong,
}

impl From<CodeProblem> for Status {
    fn from(problem: CodeProblem) -> Self {
        match problem {
            CodeProblem::Missing => refusal::code_needed(),
            CodeProblem::Wrong => refusal::code_invalid(),
        }
    }
}

/// Returns the step of the code that a person has typed beside the password, or `None` if their password needs no code.
///
/// # Errors
/// If a code is needed and is missing, wrong or used.
pub(in crate::grpc) fn check(view: &State, user: UserId, code: &str) -> Result<Option<u64>, CodeProblem> {
    let Some(SecondFactor { key, used_step }) = view.second_factor(user) else { return Ok(None) };
    if code.trim().is_empty() {
        return Err(CodeProblem::Missing);
    }
    let step = one_time_code::step_of(&key.0, code, SystemTime::now(), Some(*used_step));
    step.map(Some).ok_or(CodeProblem::Wrong)
}
