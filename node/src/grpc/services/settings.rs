//! The settings service, for admins: reads, changes and restores the settings of the institution.

use carrel_domain::refusal::Refusal;
use carrel_domain::request::Action;
use carrel_domain::settings::InstitutionSettings;
use carrel_domain::state::State;
use carrel_proto::v1;
use carrel_proto::v1::settings_service_server::SettingsService;
use tonic::{Request, Response, Status};

use crate::convert::invalid::Invalid;
use crate::convert::refusal::{self, to_status};
use crate::convert::{request, settings};
use crate::directory;
use crate::grpc::call::MutatingCall;
use crate::grpc::proxied;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

#[derive(Debug)]
pub struct SettingsHandler<L>(pub ServiceContext<L>);

#[tonic::async_trait]
impl<L: LibraryBackend> SettingsService for SettingsHandler<L> {
    async fn get_public_settings(
        &self,
        _: Request<v1::GetPublicSettingsRequest>,
    ) -> Result<Response<v1::GetPublicSettingsResponse>, Status> {
        let settings = settings::write(self.0.library.view().settings());
        let v1::Settings { library_name, page_address, providers, appearance, .. } = settings;
        let closed_registration = self.0.public_access().is_registration_closed;
        let public = |provider: v1::SignInProvider| v1::get_public_settings_response::Provider {
            name: provider.name,
            title: provider.title,
            kind: provider.kind,
        };
        let providers = providers.into_iter().map(public).collect();
        Ok(Response::new(v1::GetPublicSettingsResponse {
            library_name,
            page_address,
            providers,
            appearance,
            closed_registration,
        }))
    }

    async fn get_settings(
        &self,
        request: Request<v1::GetSettingsRequest>,
    ) -> Result<Response<v1::GetSettingsResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let v1::GetSettingsRequest { revision, read } = request.into_inner();
        let (view, user) = self.0.read_as(session, read).await?;
        // Only admins may list the revisions.
        drop(view.settings_revisions(user).map_err(to_status)?);
        let found = settings_at(&view, revision)?;
        let revision = if revision == 0 { view.settings_revision().cast_signed() } else { revision };
        Ok(Response::new(v1::GetSettingsResponse { settings: Some(settings::write(&found)), revision }))
    }

    async fn update_settings(
        &self,
        request: Request<v1::UpdateSettingsRequest>,
    ) -> Result<Response<v1::UpdateSettingsResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let expected_revision = request::expected_revision(call.message.expected_revision)?;
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let wanted = match (&call.message.settings, call.message.restore_revision) {
            (Some(wanted), 0) => settings::read(wanted)?,
            (None, revision) if revision != 0 => settings_at(&view, revision)?,
            _ => return Err(Invalid::field("settings", "send either settings or restore_revision").into()),
        };
        check_providers(&wanted)?;
        let changes = view.settings().changes(&wanted);
        // Without an expectation, the changes that are returned could be others than those that are made.
        let expected_revision = expected_revision.or(Some(view.settings_revision()));
        let action = Action::ChangeSettings { settings: Box::new(wanted), expected_revision };
        let done = self.0.write(&call, action).await?;
        Ok(Response::new(v1::UpdateSettingsResponse {
            revision: done.settings_revision()?.cast_signed(),
            changes: changes.into_iter().map(settings::change).collect(),
            commit: done.commit,
        }))
    }

    async fn list_settings_revisions(
        &self,
        request: Request<v1::ListSettingsRevisionsRequest>,
    ) -> Result<Response<v1::ListSettingsRevisionsResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let (view, user) = self.0.read_as(session, request.into_inner().read).await?;
        let kept: Vec<_> = view.settings_revisions(user).map_err(to_status)?.collect();
        let first = InstitutionSettings::default();
        let revisions = kept.iter().enumerate().map(|(index, (number, revision))| {
            let earlier = match kept.get(index + 1) {
                Some((_, earlier)) => Some(&earlier.settings),
                None => (*number == 1).then_some(&first),
            };
            settings::revision(&view, *number, revision, earlier)
        });
        Ok(Response::new(v1::ListSettingsRevisionsResponse { revisions: revisions.collect() }))
    }
}

/// Checks what only the parts of this program that talk to providers know about their settings.
fn check_providers(settings: &InstitutionSettings) -> Result<(), Invalid> {
    for (index, provider) in settings.providers.iter().enumerate() {
        let at = format!("providers[{index}]");
        proxied::check_settings(&at, provider)?;
        directory::check_settings(provider)
            .map_err(|invalid| Invalid::field(format!("{at}.{}", invalid.field), invalid.problem))?;
    }
    Ok(())
}

/// Returns the settings of a revision; 0 stands for the one in force.
fn settings_at(view: &State, revision: i64) -> Result<InstitutionSettings, Status> {
    if revision == 0 {
        return Ok(view.settings().as_ref().clone());
    }
    let found = u64::try_from(revision).ok().and_then(|number| view.settings_of(number));
    found.cloned().ok_or_else(|| to_status(Refusal::SettingsNotKept))
}
