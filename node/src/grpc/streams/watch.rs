//! Live inbox streams. The state itself is the buffer: a stream remembers only the last position that it sent. Whenever
//! this node has applied more entries, the stream continues from there. So no item is lost or sent twice.

use std::time::Duration;

use carrel_domain::id::{Position, TokenDigest};
use carrel_domain::query::UserView;
use carrel_proto::v1::WatchInboxResponse;
use carrel_proto::v1::watch_inbox_response::{Bookmark, Draining, Event};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

use crate::convert::refusal::{items_let_go, slow_consumer, to_status};
use crate::convert::reply;
use crate::convert::token::ResumeToken;
use crate::grpc::service_context::ServiceContext;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::LibraryView;

pub type WatchStream = ReceiverStream<Result<WatchInboxResponse, Status>>;

/// Events that may wait for one reader: one screenful. There may be thousands of readers, and a message has up to 4
/// KiB.
const EVENTS_MAX: usize = 16;
/// Shortest time between two looks at the state: at most 50 a second, however fast the log grows.
const PACE: Duration = Duration::from_millis(20);
/// Items read from a view at once.
const BATCH: usize = 64;

/// Time limits of a stream.
#[derive(Clone, Copy, Debug)]
pub struct StreamTimeouts {
    /// Longest time between two events. A bookmark is sent if nothing happens.
    pub bookmark_every: Duration,
    /// Time after which a reader that takes nothing is cut off. It can reconnect with its token.
    pub slow_after: Duration,
}

impl Default for StreamTimeouts {
    fn default() -> Self {
        // Clients are promised an event every 15 s; the rest is for the network.
        Self { bookmark_every: Duration::from_secs(10), slow_after: Duration::from_secs(30) }
    }
}

#[derive(Debug)]
pub struct InboxStream<L> {
    pub front: ServiceContext<L>,
    pub patience: StreamTimeouts,
    pub session: TokenDigest,
    pub user: UserView,
    /// Position up to which everything has been sent.
    pub cursor: Position,
    /// Position up to which items were already deleted when the stream began. Clients do not expect these items.
    pub let_go: Position,
}

/// Reason why a stream ended.
enum InboxStreamEnd {
    /// The client has closed the stream.
    Left,
    Draining,
    Refused(Status),
}

type InboxSender = mpsc::Sender<Result<WatchInboxResponse, Status>>;

impl<L: LibraryBackend> InboxStream<L> {
    /// Starts the stream, which begins with the new items in `view`.
    pub fn begin(mut self, view: LibraryView) -> WatchStream {
        // One slot more than needed, reserved for the final message, for example that the reader is too slow.
        let (events, receiver) = mpsc::channel(EVENTS_MAX + 1);
        tokio::spawn(async move {
            let Ok(last_word) = events.clone().reserve_owned().await else { return };
            match self.follow(view, &events).await {
                InboxStreamEnd::Left => {}
                InboxStreamEnd::Draining => {
                    last_word.send(Ok(self.response(Event::Draining(Draining {}), self.cursor)));
                }
                InboxStreamEnd::Refused(status) => {
                    last_word.send(Err(status));
                }
            }
        });
        ReceiverStream::new(receiver)
    }

    async fn follow(&mut self, mut view: LibraryView, events: &InboxSender) -> InboxStreamEnd {
        let mut bookmark_at = Instant::now() + self.patience.bookmark_every;
        loop {
            match self.tell_news(&view, events).await {
                Ok(true) => bookmark_at = Instant::now() + self.patience.bookmark_every,
                Ok(false) => {}
                Err(end) => return end,
            }
            let library = self.front.library.clone();
            let index = view.at().index;
            let newer = async move {
                sleep(PACE).await;
                library.view_after(index).await
            };
            tokio::select! {
                biased;
                () = self.front.draining.cancelled() => return InboxStreamEnd::Draining,
                () = events.closed() => return InboxStreamEnd::Left,
                () = sleep_until(bookmark_at) => {
                    let bookmark = self.response(Event::Bookmark(Bookmark {}), self.cursor);
                    if let Err(end) = self.send(events, bookmark).await {
                        return end;
                    }
                    bookmark_at = Instant::now() + self.patience.bookmark_every;
                }
                newer = newer => view = newer,
            }
        }
    }

    /// Sends all new items, and returns true if there were any.
    async fn tell_news(&mut self, view: &LibraryView, events: &InboxSender) -> Result<bool, InboxStreamEnd> {
        view.session_user(self.session).map_err(|refusal| InboxStreamEnd::Refused(to_status(refusal)))?;
        let let_go = view.let_go_up_to(self.user.id);
        if self.let_go < let_go && self.cursor < let_go {
            let token = ResumeToken { lineage: self.front.library.lineage(), position: let_go };
            return Err(InboxStreamEnd::Refused(items_let_go(&token.encode())));
        }
        let mut told = false;
        while view.newest_item(self.user.id) > self.cursor {
            let page = view.inbox(self.user.id, self.cursor, BATCH);
            for item in &page.items {
                let event =
                    Event::Item(reply::named_inbox_item(view, item, &self.user.name, self.front.library.lineage()));
                self.send(events, self.response(event, item.position)).await?;
                // The cursor moves only after an item was sent, so that an unsent item is sent again after a reconnect.
                self.cursor = item.position;
                told = true;
            }
            if !page.more {
                break;
            }
        }
        self.cursor = self.cursor.max(Position::end_of(view.at().index));
        Ok(told)
    }

    async fn send(&self, events: &InboxSender, response: WatchInboxResponse) -> Result<(), InboxStreamEnd> {
        tokio::select! {
            biased;
            () = self.front.draining.cancelled() => Err(InboxStreamEnd::Draining),
            sent = timeout(self.patience.slow_after, events.send(Ok(response))) => match sent {
                Ok(Ok(())) => Ok(()),
                Ok(Err(_)) => Err(InboxStreamEnd::Left),
                Err(_) => Err(InboxStreamEnd::Refused(slow_consumer())),
            },
        }
    }

    fn response(&self, event: Event, position: Position) -> WatchInboxResponse {
        let token = ResumeToken { lineage: self.front.library.lineage(), position };
        WatchInboxResponse { event: Some(event), resume_token: token.encode() }
    }
}
