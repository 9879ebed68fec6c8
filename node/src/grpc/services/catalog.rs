//! The catalogue service: everybody may read the catalogue, and admins may replace it.

use std::path::Path;

use carrel_domain::catalog::Draft;
use carrel_domain::request::SeatChange;
use carrel_domain::text::Slug;
use carrel_projection::opening_hours;
use carrel_proto::v1::catalog_service_server::CatalogService;
use carrel_proto::v1::{
    Catalog as WireCatalog, ExportCatalogRequest, ExportCatalogResponse, ImportCatalogRequest, ImportCatalogResponse,
    ListBranchesRequest, ListBranchesResponse, ReadCatalogFileRequest, ReadCatalogFileResponse,
};
use tonic::{Request, Response, Status};

use crate::catalog::{self, CatalogUpdate, write_yaml};
use crate::convert::invalid::Invalid;
use crate::convert::refusal::{self, catalog_invalid};
use crate::convert::{self, reply, request};
use crate::grpc::call::MutatingCall;
use crate::grpc::files::{self, FileFaults};
use crate::grpc::service_context::{ServiceContext, beside};
use crate::grpc::session;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

#[derive(Debug)]
pub struct CatalogHandler<L>(pub ServiceContext<L>);

#[tonic::async_trait]
impl<L: LibraryBackend> CatalogService for CatalogHandler<L> {
    async fn list_branches(
        &self,
        request: Request<ListBranchesRequest>,
    ) -> Result<Response<ListBranchesResponse>, Status> {
        let ListBranchesRequest { read, in_catalog_order } = request.into_inner();
        let view = self.0.read(read).await?;
        let mut branches = view.branches();
        if !in_catalog_order {
            // Programs of the first release rely on this order.
            branches.sort_by(|one, other| one.slug.cmp(&other.slug));
            branches.iter_mut().for_each(|branch| branch.areas.sort_by(|one, other| one.slug.cmp(&other.slug)));
        }
        Ok(Response::new(ListBranchesResponse { branches: branches.iter().map(reply::branch).collect() }))
    }

    async fn export_catalog(
        &self,
        request: Request<ExportCatalogRequest>,
    ) -> Result<Response<ExportCatalogResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let ExportCatalogRequest { read, with_file } = request.into_inner();
        let (view, _) = self.0.read_as(session, read).await?;
        let revision = view.catalog().revision.cast_signed();
        let catalog = convert::catalog::from_draft(&view.catalog_draft());
        let write = move || {
            let file = if with_file { write_yaml(&catalog) } else { String::new() };
            (catalog, file)
        };
        let (catalog, file) = beside(write).await?;
        Ok(Response::new(ExportCatalogResponse { catalog: Some(catalog), revision, file }))
    }

    async fn read_catalog_file(
        &self,
        request: Request<ReadCatalogFileRequest>,
    ) -> Result<Response<ReadCatalogFileResponse>, Status> {
        let (metadata, _, ReadCatalogFileRequest { file_name, content }) = request.into_parts();
        let view = files::library_for(&self.0, &metadata, &file_name).await?;
        let revision = view.catalog().revision.cast_signed();
        let read = files::read(move || {
            let current = convert::catalog::from_draft(&view.catalog_draft());
            catalog::read_bytes(Path::new(&file_name), content, Some(&current))
        });
        let answer = match read.await? {
            Ok(CatalogUpdate { catalog, unread }) => {
                ReadCatalogFileResponse { catalog: Some(catalog), revision, unread, ..Default::default() }
            }
            Err(FileFaults { first, count }) => {
                ReadCatalogFileResponse { revision, faults: first, fault_count: count, ..Default::default() }
            }
        };
        Ok(Response::new(answer))
    }

    async fn import_catalog(
        &self,
        request: Request<ImportCatalogRequest>,
    ) -> Result<Response<ImportCatalogResponse>, Status> {
        let mut call = MutatingCall::of_session(request)?;
        let expected_revision = request::expected_revision(call.message.expected_revision)?;
        let expected_effect = request::expected_effect(&call.message.expected_effect)?;
        let missing = || Invalid::field("catalog", "it is missing: an import replaces all branches");
        let mut draft = Box::new(draft_of(call.message.catalog.take().ok_or_else(missing)?).await?);
        let warnings = convert::catalog::warnings(&draft);
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let mut group_rules = draft.take_group_rules();
        if !call.message.with_group_rules {
            // The client cannot know these rules, so it has not removed them.
            let current = view.catalog_draft().take_group_rules().into_iter();
            let is_new = |(policy, _): &(Slug, _)| !group_rules.iter().any(|(known, _)| known == policy);
            let kept = current.filter(is_new).filter(|(id, _)| draft.policies.iter().any(|policy| policy.id == *id));
            let kept: Vec<_> = kept.collect();
            group_rules.extend(kept);
        }
        let change = beside(move || {
            let calendar = opening_hours::after_import(&view, &draft);
            SeatChange::Import { draft, group_rules, expected_revision, calendar }
        });
        let done = self.0.change_seats(&call, change.await?, expected_effect).await?;
        Ok(Response::new(reply::import(&self.0.library.view(), done.import()?, warnings, done.commit.clone())))
    }
}

/// Checks a catalogue on a blocking thread, because tens of thousands of seats take milliseconds.
async fn draft_of(catalog: WireCatalog) -> Result<Draft, Status> {
    beside(move || convert::catalog::to_draft(&catalog)).await?.map_err(|faults| catalog_invalid(&faults))
}
