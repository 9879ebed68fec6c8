//! The everyday operations of `kubectl carrel`.

use std::sync::Arc;

use anyhow::ensure;

use super::pods::finish;
use crate::ground::TestEnvironment;
use crate::jobs::SCHEDULED;
use crate::library::{PATIENCE, pod_name, with_namespace};
use crate::report::Figure;
use crate::wait::eventually;

pub async fn operated(ground: Arc<TestEnvironment>) -> anyhow::Result<Vec<Figure>> {
    with_namespace(ground, "plugin", async |it| {
        let plugin = async |words: &[&str]| it.ground.plugin(&[&["-n", it.namespace.as_str()], words].concat()).await;
        it.install(&SCHEDULED).await?;
        it.is_whole(3).await?;
        let work = it.clients_work().await?;

        let follower = it.some_follower(3).await?;
        plugin(&["promote", "--to", &pod_name(follower)]).await?;
        ensure!(it.leader().await? == follower, "another node leads");
        ensure!(plugin(&["promote", "--to", "library-9"]).await.is_err(), "a pod that does not exist was promoted");
        let backup = plugin(&["backup"]).await?;
        let log = plugin(&["logs"]).await?;
        ensure!((0..3).all(|at| log.lines().any(|line| line.starts_with(&pod_name(at)))), "a pod is missing in {log}");

        let before = it.pod_uids(3).await?;
        plugin(&["restart"]).await?;
        eventually(PATIENCE, async || {
            ensure!(it.pod_uids(3).await?.iter().all(|(at, uid)| before[at] != *uid), "a pod is not restarted");
            Ok(())
        })
        .await?;
        it.is_whole(3).await?;
        let figures = finish(work, vec![Figure::seen("kubectl carrel backup", backup.trim())]).await?;

        plugin(&["hibernate"]).await?;
        eventually(PATIENCE, async || {
            ensure!(it.pods().get_opt(&pod_name(0)).await?.is_none(), "a pod still runs");
            Ok(())
        })
        .await?;
        plugin(&["wake"]).await?;
        it.is_whole(3).await?;
        Ok(figures)
    })
    .await
}
