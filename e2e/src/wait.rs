//! Waits for a condition, with a time limit.

use std::fmt::Debug;
use std::time::{Duration, Instant};

use anyhow::{Context, anyhow};
use kube::Api;
use kube::runtime::wait::{Condition, await_condition};
use serde::de::DeserializeOwned;

/// Pause between two attempts of [`eventually`].
const PAUSE: Duration = Duration::from_secs(1);

/// Repeats an attempt until it succeeds, for things that cannot be watched. After the limit it returns the last error.
pub async fn eventually<T>(limit: Duration, attempt: impl AsyncFn() -> anyhow::Result<T>) -> anyhow::Result<T> {
    let began = Instant::now();
    loop {
        let outcome = attempt().await;
        if outcome.is_ok() || began.elapsed() >= limit {
            return outcome;
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// Returns the object as soon as it meets the condition. It does not poll: the API server reports each change.
pub async fn until<K>(
    api: &Api<K>,
    name: &str,
    limit: Duration,
    what: &str,
    condition: impl Condition<K>,
) -> anyhow::Result<Option<K>>
where
    K: kube::Resource + Clone + Debug + Send + DeserializeOwned + 'static,
{
    match tokio::time::timeout(limit, await_condition(api.clone(), name, condition)).await {
        Ok(found) => found.with_context(|| format!("waiting for {name}: {what}")),
        Err(_) => Err(anyhow!("{name} is not {what} after {} s", limit.as_secs())),
    }
}
