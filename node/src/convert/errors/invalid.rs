//! Errors in the form of a request, field by field. They are found before the rules are applied.

use std::fmt;

/// A malformed request. Invariant: at least one field is named.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invalid {
    pub reason: InvalidReason,
    pub fields: Vec<InvalidField>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidField {
    pub field: String,
    /// Problem as text that follows the field's name, such as "it is empty".
    pub problem: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvalidReason {
    Field,
    Interval,
    PageToken,
    ResumeToken,
}

impl Invalid {
    #[must_use]
    pub fn field(field: impl Into<String>, problem: impl fmt::Display) -> Self {
        Self::because(InvalidReason::Field, field, problem)
    }

    #[must_use]
    pub fn because(reason: InvalidReason, field: impl Into<String>, problem: impl fmt::Display) -> Self {
        Self { reason, fields: vec![InvalidField { field: field.into(), problem: problem.to_string() }] }
    }
}

impl Invalid {
    /// Puts a prefix in front of all field names, for a part of a larger message.
    #[must_use]
    pub fn within(mut self, at: &str) -> Self {
        self.fields.iter_mut().for_each(|field| field.field.insert_str(0, at));
        self
    }
}

/// Reads the fields of one request and collects the problems of all of them, so that the client gets them at once.
#[derive(Debug, Default)]
pub struct Fields {
    found: Option<Invalid>,
}

impl Fields {
    pub fn take<T>(&mut self, read: Result<T, Invalid>) -> Option<T> {
        match (read, &mut self.found) {
            (Ok(value), _) => Some(value),
            (Err(invalid), None) => {
                self.found = Some(invalid);
                None
            }
            (Err(invalid), Some(found)) => {
                if found.reason != invalid.reason {
                    found.reason = InvalidReason::Field;
                }
                found.fields.extend(invalid.fields);
                None
            }
        }
    }

    /// Returns the problems. Call this only after a `take` returned `None`, because then there is at least one.
    #[must_use]
    pub fn into_invalid(self) -> Invalid {
        self.found.expect("a field that gave no value was found invalid")
    }
}
