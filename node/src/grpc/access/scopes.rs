//! Scopes of the tokens of programs, and the record of their use.
//!
//! The rules check the role of an account, for people and programs alike. For a program's token, the scopes are checked
//! here first: every method has one. A token's scopes never change, so any view that has the token will do.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::extract::Request;
use axum::response::Response;
use carrel_domain::api_token::TokenScope;
use carrel_domain::id::TokenDigest;
use carrel_domain::request::{Action, Caller};
use carrel_domain::session::USES_PER_REQUEST_MAX;
use tonic::Status;

use crate::convert::refusal;
use crate::grpc::rate_limit;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

/// Time for which a node collects used sessions, to record them in one entry.
const COLLECT_FOR: Duration = Duration::from_secs(5);
const RECORD_LIMIT: Duration = Duration::from_secs(10);

/// Demand of a method on a program's token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MethodAccess {
    Needs(TokenScope),
    /// Only people may call the method: it is about passwords, log-ins and new tokens.
    PeopleOnly,
}

const READ: MethodAccess = MethodAccess::Needs(TokenScope::Read);
const BOOK: MethodAccess = MethodAccess::Needs(TokenScope::Book);
const STAFF: MethodAccess = MethodAccess::Needs(TokenScope::Staff);
const ADMIN: MethodAccess = MethodAccess::Needs(TokenScope::Admin);

/// Methods of one service, grouped by what they need.
type MethodsByAccess = &'static [(MethodAccess, &'static [&'static str])];

/// Methods of each service with what they need. A method that is missing here needs [`TokenScope::Admin`].
pub const METHODS: &[(&str, MethodsByAccess)] = &[
    (
        "carrel.v1.AuthService",
        &[
            (READ, &["GetSession"]),
            (STAFF, &["Register"]),
            (MethodAccess::PeopleOnly, &["Login", "Logout", "ChangePassword", "ListSessions", "RevokeSession"]),
        ],
    ),
    (
        "carrel.v1.SignInService",
        &[
            (READ, &["GetSecondFactor"]),
            (ADMIN, &["CheckSignInProvider"]),
            (
                MethodAccess::PeopleOnly,
                &[
                    "LoginWithCode",
                    "ApproveDevice",
                    "SetSecondFactor",
                    "RemoveSecondFactor",
                    "OfferPasswordReset",
                    "AskPasswordReset",
                    "ResetPassword",
                ],
            ),
        ],
    ),
    (
        "carrel.v1.UserService",
        &[
            (READ, &["ListUsers", "GetUser", "ListStrikes", "ExportMyData"]),
            (STAFF, &["SuspendUser", "UnsuspendUser", "WaiveStrike", "SetAccessibility"]),
            (
                ADMIN,
                &["DeleteUser", "SetUserRole", "ImportUsers", "ReadUserFile", "UpdateUsers", "SyncUsers", "MergeUsers"],
            ),
        ],
    ),
    (
        "carrel.v1.SettingsService",
        &[(READ, &["GetPublicSettings", "GetSettings", "ListSettingsRevisions"]), (ADMIN, &["UpdateSettings"])],
    ),
    (
        "carrel.v1.TokenService",
        &[(READ, &["ListTokens"]), (ADMIN, &["RevokeToken"]), (MethodAccess::PeopleOnly, &["CreateToken"])],
    ),
    (
        "carrel.v1.CatalogService",
        &[(READ, &["ListBranches", "ExportCatalog"]), (ADMIN, &["ImportCatalog", "ReadCatalogFile"])],
    ),
    (
        "carrel.v1.SeatService",
        &[
            (READ, &["SearchSeats", "GetSeat", "GetBookingTimes", "ExplainAvailability", "WatchSeatMap"]),
            (BOOK, &["GetPresenceCode"]),
            (STAFF, &["CloseSeats", "ReopenSeats"]),
            (ADMIN, &["RotatePresenceKey"]),
        ],
    ),
    (
        "carrel.v1.ReservationService",
        &[
            (READ, &["GetReservation", "ListReservations", "ListSeatReservations", "GetQuota"]),
            (
                BOOK,
                &[
                    "CreateReservation",
                    "HoldSeat",
                    "ConfirmReservation",
                    "WalkIn",
                    "CreateGroupReservation",
                    "BatchCreateReservations",
                    "CheckIn",
                    "StepAway",
                    "ExtendReservation",
                    "RescheduleReservation",
                    "ReportEmptySeat",
                    "CheckOut",
                    "CancelReservation",
                ],
            ),
        ],
    ),
    (
        "carrel.v1.WaitlistService",
        &[(READ, &["ListWaitlistEntries"]), (BOOK, &["JoinWaitlist", "LeaveWaitlist", "AcceptOffer", "DeclineOffer"])],
    ),
    (
        "carrel.v1.InboxService",
        &[
            (READ, &["ListInbox", "WatchInbox", "GetNotificationPreferences", "GetMailDelivery"]),
            (BOOK, &["AdvanceReadCursor", "UpdateNotificationPreferences", "UpdateMailDelivery", "ConfirmMailAddress"]),
        ],
    ),
    (
        "carrel.v1.DeliveryService",
        &[
            (READ, &["GetDeliveryOptions", "ListBounces"]),
            (BOOK, &["SetLanguage", "AddPushDevice", "RemovePushDevice"]),
        ],
    ),
    (
        "carrel.v1.MessageService",
        &[
            (READ, &["ListMessages", "ListConversations", "ListBlocks"]),
            (BOOK, &["SendMessage", "DeleteMessage", "BlockUser", "UnblockUser", "ReportMessage"]),
            (STAFF, &["Broadcast"]),
        ],
    ),
    ("carrel.v1.CalendarService", &[(BOOK, &["CreateCalendarFeed", "RevokeCalendarFeed"])]),
    (
        "carrel.v1.IntegrationService",
        &[
            (READ, &["ListWebhooks"]),
            (ADMIN, &["CreateWebhook", "RotateWebhookSecret", "TestWebhook", "DeleteWebhook"]),
        ],
    ),
    (
        "carrel.v1.ReportService",
        &[(READ, &["GetUtilization", "GetNoShows", "GetWaits", "GetPeaks", "ExportReservations"])],
    ),
    ("carrel.v1.AuditService", &[(READ, &["ListAuditEvents"])]),
    ("carrel.v1.LiveService", &[(READ, &["Watch"])]),
    // The calls inside are checked one by one.
    ("carrel.v1.ExchangeService", &[(READ, &["Exchange"])]),
    ("grpc.health.v1.Health", &[(READ, &["Check", "Watch", "List"])]),
    ("grpc.reflection.v1.ServerReflection", &[(READ, &["ServerReflectionInfo"])]),
    (
        "carrel.admin.v1.ClusterService",
        &[
            (READ, &["GetStatus", "WatchCluster"]),
            (
                ADMIN,
                &[
                    "Initialize",
                    "AllocateNode",
                    "Join",
                    "AddLearner",
                    "ChangeVoters",
                    "RemoveNode",
                    "TransferLeadership",
                    "TriggerSnapshot",
                    "CreateBackup",
                    "FinishUpgrade",
                    "RepairClock",
                ],
            ),
        ],
    ),
    ("carrel.admin.v1.DoctorService", &[(ADMIN, &["Diagnose"])]),
    ("carrel.admin.v1.MachineService", &[(ADMIN, &["AddMachine", "RemoveMachine", "ResetVolume"])]),
    ("carrel.admin.v1.PrivacyService", &[(ADMIN, &["FindText", "Forget", "GetDeletions"])]),
    ("carrel.admin.v1.ProjectionService", &[(ADMIN, &["GetProjection", "VerifyProjection", "RebuildProjection"])]),
];

/// Returns what a method needs, or `None` for one that the table does not have. The path is like
/// "/carrel.v1.SeatService/GetSeat".
#[must_use]
pub fn listed(path: &str) -> Option<MethodAccess> {
    let (service, method) = path.strip_prefix('/')?.split_once('/')?;
    let (_, methods) = METHODS.iter().find(|(name, _)| *name == service)?;
    methods.iter().find(|(_, names)| names.contains(&method)).map(|(access, _)| *access)
}

/// Lets a call through if its token may make it. Sessions of people, and calls without one, are not restricted here.
pub async fn within_scope<L: LibraryBackend, Answered>(
    front: &ServiceContext<L>,
    request: Request,
    next: impl FnOnce(Request) -> Answered,
) -> Response
where
    Answered: Future<Output = Response>,
{
    if let Ok(session) = session::named_in(request.headers()) {
        let path = request.uri().path();
        if session::is_api_token(request.headers())
            && let Err(status) = check(front, path, session).await
        {
            return status.into_http();
        }
        // A page keeps its streams open when nobody is there any more.
        if !rate_limit::is_stream(path) && front.library.view().should_record_use(session) {
            front.uses.add(front.library.clone(), session);
        }
    }
    next(request).await
}

async fn check<L: LibraryBackend>(front: &ServiceContext<L>, path: &str, session: TokenDigest) -> Result<(), Status> {
    let may = |needed: TokenScope, token: &carrel_domain::api_token::ApiToken| token.may(needed);
    let needed = match listed(path).unwrap_or(ADMIN) {
        MethodAccess::Needs(scope) => scope,
        MethodAccess::PeopleOnly => return Err(refusal::people_only()),
    };
    let known = front.library.view().api_token(session).map(|token| may(needed, token));
    let is_allowed = match known {
        Some(is_allowed) => is_allowed,
        // The token may be newer than this node's view.
        None => {
            let view = front.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
            // The handler refuses a token that has ended.
            view.api_token(session).is_none_or(|token| may(needed, token))
        }
    };
    if is_allowed { Ok(()) } else { Err(refusal::scope_missing(needed)) }
}

/// Sessions that were used and whose use the log should know.
#[derive(Clone, Debug, Default)]
pub struct SessionUses {
    waiting: Arc<Mutex<BTreeSet<TokenDigest>>>,
}

impl SessionUses {
    /// Notes a session. The first one starts a task that records all that come in the next seconds.
    fn add<L: LibraryBackend>(&self, library: Arc<L>, session: TokenDigest) {
        let mut waiting = self.waiting.lock().expect("nothing panics while it holds the lock");
        let is_first = waiting.is_empty();
        if waiting.len() < USES_PER_REQUEST_MAX {
            waiting.insert(session);
        }
        drop(waiting);
        if is_first {
            tokio::spawn(self.clone().record(library));
        }
    }

    /// A session whose use could not be recorded is noted again by its next call.
    async fn record<L: LibraryBackend>(self, library: Arc<L>) {
        tokio::time::sleep(COLLECT_FOR).await;
        let used = std::mem::take(&mut *self.waiting.lock().expect("nothing panics while it holds the lock"));
        let action = Action::RecordUse { sessions: used.into_iter().collect() };
        let entry = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
        if let Err(error) = library.write(entry, RECORD_LIMIT).await {
            tracing::debug!(%error, "cannot record which sessions were in use; will retry");
        }
    }
}

#[cfg(test)]
mod tests {
    use carrel_proto::described::methods;

    use super::*;

    #[test]
    fn every_method_has_its_scope() {
        for method in methods(carrel_proto::DESCRIPTORS) {
            let is_for_clients = !method.name.starts_with("carrel.peer.");
            assert_eq!(listed(&format!("/{}", method.name)).is_some(), is_for_clients, "{}", method.name);
        }
        assert_eq!(listed("/carrel.v1.SeatService/GetSeat"), Some(READ));
        assert_eq!(listed("/carrel.v1.SeatService/"), None);
    }
}
