//! The pages for browsers: the web page of `node/web/`, and an overview of the library for browsers without scripts.

pub mod app;
pub mod compression;
pub mod facts;
pub mod sub_path;
pub(crate) mod html;

use std::sync::Arc;

use axum::response::{IntoResponse, Response};
use carrel_domain::query::{AreaView, BranchView};
use carrel_domain::state::State;
use http::StatusCode;
use http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY, X_CONTENT_TYPE_OPTIONS};

use html::Html;

pub const GLANCE_PATH: &str = "/glance";
pub const STYLE_PATH: &str = "/glance.css";
const STYLE: &str = include_str!("glance.css");

/// Content security policy: no scripts, only this node's style sheet, and no embedding in other pages.
const POLICY: &str = "default-src 'none'; style-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; \
                      frame-ancestors 'none'";

/// The cluster as this node sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterOverview {
    /// `None` if no leader is known.
    pub leader: Option<u64>,
    pub nodes: Vec<NodeOverview>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeOverview {
    pub id: u64,
    /// Address of the node, such as "http://127.0.0.1:7400".
    pub endpoint: String,
    pub role: &'static str,
    pub is_reachable: bool,
}

/// Returns the cluster. Called once for each page.
pub type ClusterSource = Arc<dyn Fn() -> ClusterOverview + Send + Sync>;

/// Returns the overview: branches with their free seats, and the nodes of the cluster.
#[must_use]
pub fn glance(state: &State, cluster: &ClusterOverview) -> Response {
    let mut page = Html::begin("Carrel");
    page.raw("<header><h1>Carrel</h1><p>Seat reservations for the library.</p></header>\n<main>\n");
    branches(&mut page, &state.branches());
    nodes(&mut page, cluster);
    page.raw("</main>\n");
    answer(StatusCode::OK, page)
}

#[must_use]
pub fn not_found() -> Response {
    let mut page = Html::begin("Not found · Carrel");
    page.raw("<main><h1>There is no such page</h1><p>Go to the <a href=\"/\">start page</a>.</p></main>\n");
    answer(StatusCode::NOT_FOUND, page)
}

/// Returns a page that says why a person was not signed in.
#[must_use]
pub fn not_signed_in(reason: &str) -> Response {
    let mut page = Html::begin("Not signed in · Carrel");
    page.raw("<main><h1>You are not signed in</h1><p>Reason: ").text(reason);
    page.raw(".</p><p>Go to the <a href=\"/\">start page</a>.</p></main>\n");
    answer(StatusCode::FORBIDDEN, page)
}

pub async fn style() -> Response {
    let headers = [
        (CONTENT_TYPE, "text/css; charset=utf-8"),
        (CACHE_CONTROL, "max-age=300"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, STYLE).into_response()
}

fn branches(page: &mut Html, branches: &[BranchView]) {
    page.raw("<section><h2>Free now</h2>\n");
    if branches.is_empty() {
        page.raw("<p>There is no catalogue yet.</p>\n");
    }
    for branch in branches {
        let free: u32 = branch.areas.iter().map(|area| area.available_count).sum();
        let all: u32 = branch.areas.iter().map(|area| area.seat_count).sum();
        page.raw("<details><summary><span class=\"name\">").text(branch.title.as_str());
        page.raw("</span> <span class=\"id\">").text(branch.slug.as_str());
        let is_open = branch.areas.iter().any(|area| area.is_open);
        let count = if is_open { format!("{free} of {all} seats") } else { "closed".to_owned() };
        page.raw("</span> <span class=\"count\">").text(&count).raw("</span></summary>\n");
        page.raw("<p class=\"zone\">Times in ").text(branch.time_zone.as_str()).raw("</p>\n");
        page.raw("<table><thead><tr><th scope=\"col\">Area</th><th scope=\"col\">Id</th><th scope=\"col\">Now</th>");
        page.raw("<th scope=\"col\" class=\"number\">Free</th><th scope=\"col\" class=\"number\">Seats</th></tr></thead><tbody>\n");
        branch.areas.iter().for_each(|view| area(page, view));
        page.raw("</tbody></table></details>\n");
    }
    page.raw("</section>\n");
}

fn area(page: &mut Html, area: &AreaView) {
    page.raw("<tr><th scope=\"row\">").text(area.title.as_str()).raw("</th><td>").text(area.slug.as_str());
    page.raw("</td><td>").text(if area.is_open { "open" } else { "closed" });
    page.raw("</td><td class=\"number\">").text(&area.available_count.to_string());
    page.raw("</td><td class=\"number\">").text(&area.seat_count.to_string()).raw("</td></tr>\n");
}

fn nodes(page: &mut Html, cluster: &ClusterOverview) {
    page.raw("<section><h2>Nodes</h2>\n");
    if cluster.leader.is_none() {
        page.raw("<p>The cluster has no leader at the moment. You can look at seats, but not book them.</p>\n");
    }
    page.raw("<table><thead><tr><th scope=\"col\">Node</th><th scope=\"col\">Address</th><th scope=\"col\">Role</th>");
    page.raw("<th scope=\"col\">Reachable</th></tr></thead><tbody>\n");
    for node in &cluster.nodes {
        page.raw("<tr><th scope=\"row\">").text(&node.id.to_string()).raw("</th><td>").text(&node.endpoint);
        page.raw("</td><td>").text(if cluster.leader == Some(node.id) { "leader" } else { node.role });
        page.raw("</td><td>").text(if node.is_reachable { "yes" } else { "no" }).raw("</td></tr>\n");
    }
    page.raw("</tbody></table></section>\n");
}

fn answer(status: StatusCode, page: Html) -> Response {
    let headers = [
        (CONTENT_TYPE, "text/html; charset=utf-8"),
        (CONTENT_SECURITY_POLICY, POLICY),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (REFERRER_POLICY, "no-referrer"),
        (CACHE_CONTROL, "no-store"),
    ];
    (status, headers, page.end()).into_response()
}
