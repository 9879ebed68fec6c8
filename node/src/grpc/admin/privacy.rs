//! `carrel.admin.v1.PrivacyService`: finds and forgets personal data, on the admin port.

use std::path::PathBuf;

use carrel_domain::format::snapshot;
use carrel_domain::holdings::Holding;
use carrel_domain::request::Caller;
use carrel_domain::text::{EXTERNAL_KEY_BYTES_MAX, UserName};
use carrel_projection::reading::HistoryReader;
use carrel_proto::admin::v1 as wire;
use carrel_proto::admin::v1::privacy_service_server::PrivacyService;
use carrel_replication::live::LiveNode;
use carrel_replication::replica::Freshness;
use tonic::{Code, Request, Response, Status};

use crate::convert::invalid::Invalid;
use crate::convert::refusal;
use crate::convert::time::to_timestamp;
use crate::grpc::cluster::admin_refusal;
use crate::grpc::service_context::beside;
use crate::grpc::upgrade::ask;
use crate::privacy::{TextCounter, search_files};

#[derive(Debug)]
pub struct PrivacyHandler {
    pub node: LiveNode,
    /// Data directory of the node.
    pub dir: PathBuf,
    pub record: Option<HistoryReader>,
}

#[tonic::async_trait]
impl PrivacyService for PrivacyHandler {
    async fn find_text(
        &self,
        request: Request<wire::FindTextRequest>,
    ) -> Result<Response<wire::FindTextResponse>, Status> {
        let wire::FindTextRequest { text, without_postgres } = request.into_inner();
        if !(3..=EXTERNAL_KEY_BYTES_MAX).contains(&text.len()) {
            return Err(Invalid::field("text", "it must have 3 to 512 bytes").into());
        }
        let (view, dir, wanted) = (self.node.replica().view(), self.dir.clone(), text.clone());
        let person = UserName::new(&text).ok().and_then(|name| view.find_user(&name));
        let on_this_node = beside(move || {
            let mut counter = TextCounter::new(&wanted);
            snapshot(carrel_domain::state::State::clone(&view)).for_each(|chunk| counter.add(&chunk));
            let mut found = vec![Holding { kind: "state".to_owned(), count: counter.count, oldest: None }];
            found.extend(person.into_iter().flat_map(|person| view.holdings(person)));
            for (file, count) in search_files(&dir, &wanted)? {
                let kind = format!("file {}", file.strip_prefix(&dir).unwrap_or(&file).display());
                found.push(Holding { kind, count, oldest: None });
            }
            Ok(found)
        });
        let unreadable = |error: std::io::Error| {
            admin_refusal(Code::FailedPrecondition, "NOT_SEARCHED", format!("cannot read the data directory: {error}"))
        };
        let mut found = on_this_node.await?.map_err(unreadable)?;
        if let Some(record) = self.record.as_ref().filter(|_| !without_postgres) {
            found.extend(record.search(&text, person).await.map_err(|error| refusal::history_unavailable(&error))?);
        }
        let place = |Holding { kind, count, oldest }| wire::find_text_response::Place {
            name: kind,
            count,
            oldest_time: oldest.map(to_timestamp),
        };
        Ok(Response::new(wire::FindTextResponse { places: found.into_iter().map(place).collect() }))
    }

    async fn forget(&self, _: Request<wire::ForgetRequest>) -> Result<Response<wire::ForgetResponse>, Status> {
        let view = self.node.replica().read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        for step in beside(move || view.forgetting_round()).await? {
            ask(&self.node, Caller::System, step).await?;
        }
        let index = self.node.replica().view().last_forgetting().map_or(0, |round| round.at.index);
        Ok(Response::new(wire::ForgetResponse { index }))
    }

    async fn get_deletions(
        &self,
        _: Request<wire::GetDeletionsRequest>,
    ) -> Result<Response<wire::GetDeletionsResponse>, Status> {
        // A node without a quorum still answers: before a restore, its list is the newest that there is.
        let replica = self.node.replica();
        let view = replica.read(Freshness::Linearizable).await.unwrap_or_else(|_| replica.view());
        Ok(Response::new(wire::GetDeletionsResponse { list: view.deletions().to_string() }))
    }
}
