//! Many calls on one stream: each has the same result as a separate call.

use std::time::Duration;

use carrel_domain::public_access::Rates;
use carrel_node::grpc::watch::StreamTimeouts;
use carrel_proto::client::{Client, ClientError, Options};
use carrel_proto::v1;
use carrel_proto::v1::exchange_request::Call;
use carrel_proto::v1::exchange_response::Answer;
use carrel_proto::v1::exchange_service_client::ExchangeServiceClient;
use carrel_proto::v1::{ExchangeRequest, ExchangeResponse};
use carrel_replication::replica::WriteError;
use futures_util::future::join_all;
use futures_util::stream;
use prost::Message;
use tonic::{Code, Status};

use crate::desk::{GENEROUS, House, Person, reason, reserve};

fn program(house: &House, person: &Person) -> Client {
    by_itself(house, person).sharing_streams()
}

fn by_itself(house: &House, person: &Person) -> Client {
    let options = Options { deadline: Duration::from_secs(2), ..Options::default() };
    let client = Client::new([format!("http://{}", house.address)], options).expect("an address");
    client.with_session(&person.token).expect("a token")
}

fn call(number: u64, method: &str, message: &impl Message, person: &Person) -> Call {
    Call {
        number,
        method: method.to_owned(),
        message: message.encode_to_vec().into(),
        authorization: format!("Bearer {}", person.token),
        ..Call::default()
    }
}

/// Sends these calls on one stream, and returns all answers in the order of their numbers.
async fn exchanged(house: &House, calls: Vec<Call>) -> Vec<Answer> {
    let messages = stream::iter([ExchangeRequest { calls }]);
    let answers = ExchangeServiceClient::new(house.channel.clone()).exchange(messages).await.expect("a stream");
    let mut answers = answers.into_inner();
    let mut all = Vec::new();
    while let Some(ExchangeResponse { answers }) = answers.message().await.expect("it ends well") {
        all.extend(answers);
    }
    all.sort_by_key(|answer| answer.number);
    all
}

fn status(answer: &Answer) -> Status {
    Status::with_details(Code::from(answer.code), &answer.error, answer.details.clone())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_books_for_many_at_once() {
    let house = House::open().await;
    let (amy, ben) = (house.newcomer("amy").await, house.newcomer("ben").await);
    let (amys, bens) = (program(&house, &amy), program(&house, &ben));
    let wishes = ["r-101", "r-102", "r-103", "h-1"].map(|seat| reserve(seat, (10, 0), (11, 0)));
    let (amys_wish, bens_wish) =
        (amys.create_reservation(wishes[0].clone()), bens.create_reservation(wishes[1].clone()));
    let (for_amy, for_ben) = tokio::join!(amys_wish, bens_wish);
    assert_eq!(for_amy.expect("a free seat").reservation.expect("it").user, "users/amy");
    assert_eq!(for_ben.expect("a free seat").reservation.expect("it").user, "users/ben");

    // A repeated request and a taken seat have the same details as in separate calls.
    let again = amys.create_reservation(wishes[0].clone()).await.expect("the same answer");
    assert!(again.commit.expect("a commit").replayed);
    let cleo = house.newcomer("cleo").await;
    let mut refusals = Vec::new();
    for client in [program(&house, &cleo), by_itself(&house, &cleo)] {
        let taken = reserve("r-101", (10, 0), (11, 0));
        let Err(ClientError::Refused(no)) = client.create_reservation(taken).await else { panic!("it is Amy's") };
        refusals.push((no.reason, no.message, no.metadata, no.alternatives, no.options, no.rules));
    }
    assert_eq!(refusals[0], refusals[1]);
    assert_eq!((refusals[0].0.as_str(), refusals[0].3.len()), ("SEAT_TAKEN", 1));

    // Reads work in the same way.
    let seats = v1::SearchSeatsRequest { branch: "branches/main".into(), ..Default::default() };
    assert_eq!(program(&house, &cleo).search_seats(seats).await.expect("four seats").encoded_seats.len(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_wrong_with_one_call_is_no_other_calls_trouble() {
    let house = House::open().await;
    let amy = house.newcomer("amy").await;
    let list = v1::ListReservationsRequest::default();
    let listing = "carrel.v1.ReservationService/ListReservations";
    let calls = vec![
        call(1, listing, &list, &amy),
        call(2, "carrel.v1.InboxService/WatchInbox", &v1::WatchInboxRequest::default(), &amy),
        call(3, "carrel.v1.ExchangeService/Exchange", &ExchangeRequest::default(), &amy),
        call(4, "carrel.v1.ReservationService/Teleport", &list, &amy),
        call(5, "no method at all", &list, &amy),
        Call { message: vec![0xff; 3].into(), ..call(6, listing, &list, &amy) },
        Call { authorization: String::new(), ..call(7, listing, &list, &amy) },
        Call { authorization: "Bearer \n".into(), ..call(8, listing, &list, &amy) },
        Call { message: vec![0; 300 << 10].into(), ..call(9, listing, &list, &amy) },
        call(10, listing, &list, &amy),
    ];
    let answers = exchanged(&house, calls).await;
    let codes: Vec<Code> = answers.iter().map(|answer| Code::from(answer.code)).collect();
    let (no, none) = (Code::InvalidArgument, Code::Unimplemented);
    assert_eq!(codes, [Code::Ok, no, no, none, no, no, Code::Unauthenticated, no, no, Code::Ok]);
    for answer in answers.iter().filter(|answer| ![0, i32::from(none)].contains(&answer.code)) {
        let why = reason::<()>(Err(status(answer)));
        assert!(["FIELD_INVALID", "SESSION_EXPIRED"].contains(&why.as_str()), "{}: {why}", answer.number);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_no_message_ends_the_stream_with_a_word() {
    let house = House::open().await;
    let amy = house.newcomer("amy").await;
    let endless = vec![call(1, "carrel.v1.UserService/ListUsers", &v1::ListUsersRequest::default(), &amy); 10_000];
    let messages = stream::iter([ExchangeRequest { calls: endless }]);
    let answers = ExchangeServiceClient::new(house.channel.clone()).exchange(messages).await.expect("a stream");
    assert_eq!(reason(answers.into_inner().message().await), "FIELD_INVALID");
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_gets_more_by_sharing_a_stream() {
    let house = House::with(Rates { requests_per_second: 50, ..GENEROUS }, StreamTimeouts::default()).await;
    let amy = house.newcomer("amy").await;
    let list = v1::ListReservationsRequest::default();
    let flood = (0..600).map(|number| call(number, "carrel.v1.ReservationService/ListReservations", &list, &amy));
    let refused = exchanged(&house, flood.collect()).await;
    let refused: Vec<&Answer> = refused.iter().filter(|answer| answer.code != 0).collect();
    assert!(refused.len() >= 200, "only {} of 600 were refused", refused.len());
    assert_eq!(reason::<()>(Err(status(refused[0]))), "RATE_LIMITED");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_goes_finishes_what_it_has_begun() {
    let house = House::open().await;
    let amy = house.newcomer("amy").await;
    let program = program(&house, &amy);
    let list = || program.list_reservations(v1::ListReservationsRequest::default());
    list().await.expect("a stream is open");
    house.front.draining.cancel();
    // Calls that arrived before the end of the stream are answered, and none waits for ever.
    let asked = join_all((0..50).map(|_| tokio::time::timeout(Duration::from_secs(10), list()))).await;
    for answer in asked {
        match answer.expect("an end in time") {
            Ok(_) => {}
            Err(ClientError::Unreachable(why)) => assert!(why.in_doubt || !why.endpoints.is_empty()),
            Err(ClientError::Refused(no)) => panic!("{no}"),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn trouble_of_the_cluster_is_told_as_ever() {
    let house = House::open().await;
    let amy = house.newcomer("amy").await;
    house.desk.trouble(Some(WriteError::Unknown));
    let wish = reserve("r-101", (10, 0), (11, 0));
    let Err(ClientError::Unreachable(why)) = program(&house, &amy).create_reservation(wish.clone()).await else {
        panic!("nothing is written")
    };
    assert!(why.in_doubt);
    house.desk.trouble(None);
    program(&house, &amy).create_reservation(wish).await.expect("the same request, later");
}
