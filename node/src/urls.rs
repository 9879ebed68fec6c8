//! URLs of the nodes, as the configuration or the list of machines names them.

use std::sync::Arc;

use arc_swap::ArcSwap;
use carrel_replication::machines::{ListedMachine, Machines};
use thiserror::Error;

#[derive(Debug, PartialEq, Eq, Error)]
pub enum UrlsError {
    #[error(
        "--{flag} needs one URL that contains {{ordinal}}, or a list of URLs with http:// or https://, not {url:?}"
    )]
    Url { flag: &'static str, url: String },
    #[error("--{flag} has only {count} URLs, but this node has ordinal {ordinal}: add a URL for each ordinal from 0")]
    TooFew { flag: &'static str, count: usize, ordinal: u32 },
}

/// URLs of the nodes by ordinal. They never come from the stored membership.
#[derive(Clone, Debug)]
pub enum Urls {
    /// One URL that contains `{ordinal}`.
    Template(String),
    List(Vec<String>),
    /// One URL of each machine that this node knows at the moment.
    Machines(Arc<ArcSwap<Machines>>, fn(&ListedMachine) -> String),
}

/// Upper bound of ordinals, as --ordinal has it. The replacement of a node takes over its ordinal, so ordinals stay
/// small.
const ORDINALS: u32 = 100;

const PLACEHOLDER: &str = "{ordinal}";

impl Urls {
    /// Reads the URLs of a flag for the node with this ordinal.
    ///
    /// # Errors
    /// If an entry is not a URL, or the node itself has none.
    pub fn new(flag: &'static str, urls: &[String], ordinal: u32) -> Result<Self, UrlsError> {
        let is_url = |url: &&String| url.starts_with("http://") || url.starts_with("https://");
        if let Some(url) = urls.iter().find(|url| !is_url(url)) {
            return Err(UrlsError::Url { flag, url: url.clone() });
        }
        match urls {
            [template] if template.contains(PLACEHOLDER) => Ok(Self::Template(template.clone())),
            list if list.len() > ordinal as usize => Ok(Self::List(list.to_vec())),
            list => Err(UrlsError::TooFew { flag, count: list.len(), ordinal }),
        }
    }

    /// Returns the URLs of all nodes that the configuration covers, at most 100.
    #[must_use]
    pub fn all(&self) -> Vec<String> {
        (0..ORDINALS).map_while(|ordinal| self.of(ordinal)).collect()
    }

    /// Returns the URL of one node, or `None` if the configuration does not cover this ordinal.
    #[must_use]
    pub fn of(&self, ordinal: u32) -> Option<String> {
        match self {
            Self::Template(template) => Some(template.replace(PLACEHOLDER, &ordinal.to_string())),
            Self::List(urls) => urls.get(ordinal as usize).cloned(),
            Self::Machines(known, url) => known.load().0.get(&ordinal).map(url),
        }
    }
}
