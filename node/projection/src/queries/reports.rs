//! Reports from Postgres, which counts each with a single statement.
//!
//! The results equal those of `reports::counting` over the state; tests compare the two. The statements are built only
//! from numbers and from words defined here, never from user input.

use std::collections::BTreeMap;

use carrel_domain::catalog::Catalog;
use carrel_domain::id::{AreaId, BranchId};
use carrel_domain::state::State;
use carrel_domain::time::{SECOND_US, Timestamp};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};

use crate::database::{instant, statement};
use crate::opening_hours::ExpandError;
use crate::reading::{HistoryReadError, HistoryReader};
use crate::usage::local_hours::{HourlySeconds, SpanEnds, offsets};
use crate::usage::{AreaTally, Group, Grouping, NoShows, Peak, Question, UsageReport, Utilization, Waits, counting};

/// Reason why there is no report.
#[derive(Debug)]
pub enum ReportError {
    Trouble(HistoryReadError),
    Zone(ExpandError),
}

impl From<HistoryReadError> for ReportError {
    fn from(trouble: HistoryReadError) -> Self {
        Self::Trouble(trouble)
    }
}

impl From<ExpandError> for ReportError {
    fn from(error: ExpandError) -> Self {
        Self::Zone(error)
    }
}

/// Selects the users' reservations that kept a seat within the interval ($1, $2): their begin and end in it, and
/// whether the seat was or is in use. One index holds all of this. The area and branch of each seat are parameters ($3,
/// $4), so no other table is read for a million rows.
const KEPT: &str = "SELECT ($3::int[])[c.seat_id + 1] AS area_id, ($4::int[])[c.seat_id + 1] AS branch_id, \
     c.starts_at, greatest(c.starts_at, $1) AS begun, \
     greatest(least(CASE WHEN c.state IN ('CONFIRMED', 'CHECKED_IN', 'AWAY') THEN c.ends_at \
     ELSE least(c.ends_at, c.changed_at) END, $2), c.starts_at, $1) AS ended, \
     c.state IN ('COMPLETED', 'RELEASED') AS used, c.state IN ('CHECKED_IN', 'AWAY') AS in_use \
     FROM claims c \
     WHERE c.starts_at < $2 AND c.starts_at > $1 - interval '2 days' AND c.ends_at > $1 AND c.holder_id IS NOT NULL \
     AND c.state IN ('CONFIRMED', 'CHECKED_IN', 'AWAY', 'COMPLETED', 'NO_SHOW', 'RELEASED')";

impl HistoryReader {
    /// Returns the utilization of the seats.
    ///
    /// # Errors
    /// If Postgres cannot be read, or if a time zone is unknown.
    pub async fn utilization(
        &self,
        view: &State,
        question: &Question,
    ) -> Result<UsageReport<Utilization>, ReportError> {
        let (sql, changes) = (utilization(view.catalog(), question)?, clock_changes(view.catalog(), question)?);
        let (base_s, places) = (base_s(question), SeatLocations::of(view.catalog(), question));
        let (tallies, at) = self
            .answered(async {
                let mut moment = self.moment().await?;
                let now = instant(moment.at.time);
                let ask = |sql: &str| {
                    let asked = statement(AssertSqlSafe(sql.to_owned())).bind(instant(question.interval.start()));
                    let asked = asked.bind(instant(question.interval.end()));
                    asked.bind(places.areas.clone()).bind(places.branches.clone()).bind(now)
                };
                let rows = ask(&sql).fetch_all(&mut *moment.transaction).await?;
                let mut tallies: BTreeMap<AreaId, AreaTally> = BTreeMap::new();
                for row in &rows {
                    let area = AreaId(place(row, 0)?);
                    tally(row, base_s, tallies.entry(area).or_default())?;
                }
                for change in &changes {
                    let asked = ask(&spanning()).bind(instant(change.at)).bind(change.branches.clone());
                    for row in &asked.fetch_all(&mut *moment.transaction).await? {
                        let tally = tallies.entry(AreaId(place(row, 0)?)).or_default();
                        change.correct(&mut tally.kept, row.try_get(1)?);
                        change.correct(&mut tally.used, row.try_get(2)?);
                    }
                }
                Ok((tallies, moment.at))
            })
            .await?;
        let tally = |area| tallies.get(&area).cloned().unwrap_or_default();
        Ok(UsageReport { lines: crate::usage::utilization(view, question, tally)?, at })
    }

    /// Returns the numbers of kept, missed, released and cancelled reservations.
    ///
    /// # Errors
    /// If Postgres cannot be read, or if a time zone is unknown.
    pub async fn no_shows(&self, view: &State, question: &Question) -> Result<UsageReport<NoShows>, ReportError> {
        let sql = format!(
            "SELECT {group}, count(*) FILTER (WHERE c.state IN \
             ('CHECKED_IN', 'AWAY', 'COMPLETED', 'RELEASED', 'NO_SHOW')), \
             count(*) FILTER (WHERE c.state = 'NO_SHOW'), count(*) FILTER (WHERE c.state = 'RELEASED'), \
             count(*) FILTER (WHERE c.state = 'CANCELLED') \
             FROM claims c JOIN seats s ON s.id = c.seat_id \
             WHERE c.starts_at >= $1 AND c.starts_at < $2 AND c.holder_id IS NOT NULL {branch} GROUP BY 1, 2, 3",
            group = grouping(view.catalog(), question, "s.branch_id", "s.area_id", "c.starts_at")?,
            branch = of_branch(question, "s.branch_id"),
        );
        let line = |row: &PgRow| {
            let [due, no_shows, released, cancelled] = [3, 4, 5, 6].map(|column| count(row, column));
            Ok(NoShows { due: due?, no_shows: no_shows?, released: released?, cancelled: cancelled? })
        };
        self.lines(question, sql, line).await
    }

    /// Returns how many users waited, for how long, and with which result.
    ///
    /// # Errors
    /// If Postgres cannot be read, or if a time zone is unknown.
    pub async fn waits(&self, view: &State, question: &Question) -> Result<UsageReport<Waits>, ReportError> {
        let took = "extract(epoch FROM w.changed_at - w.created_at)::float8 / 60";
        let sql = format!(
            "SELECT {group}, count(*), count(*) FILTER (WHERE w.state = 'FULFILLED'), \
             count(*) FILTER (WHERE w.state = 'EXPIRED'), count(*) FILTER (WHERE w.state = 'LEFT'), \
             avg({took}) FILTER (WHERE w.state = 'FULFILLED'), \
             percentile_cont(0.5) WITHIN GROUP (ORDER BY {took}) FILTER (WHERE w.state = 'FULFILLED'), \
             percentile_cont(0.9) WITHIN GROUP (ORDER BY {took}) FILTER (WHERE w.state = 'FULFILLED') \
             FROM (SELECT w.*, coalesce(s.area_id, a.id) AS area_id, coalesce(s.branch_id, a.branch_id, w.place_id) AS \
             branch_id FROM waits w LEFT JOIN seats s ON w.scope = 'SEAT' AND s.id = w.place_id \
             LEFT JOIN areas a ON w.scope = 'AREA' AND a.id = w.place_id \
             WHERE w.starts_at >= $1 AND w.starts_at < $2) w WHERE true {branch} GROUP BY 1, 2, 3",
            group = grouping(view.catalog(), question, "w.branch_id", "w.area_id", "w.starts_at")?,
            branch = of_branch(question, "w.branch_id"),
        );
        let line = |row: &PgRow| {
            let minutes = |column: usize| Ok::<_, sqlx::Error>(row.try_get::<Option<f64>, _>(column)?.unwrap_or(0.0));
            Ok(Waits {
                waits: count(row, 3)?,
                fulfilled: count(row, 4)?,
                expired: count(row, 5)?,
                left: count(row, 6)?,
                mean_minutes: minutes(7)?,
                median_minutes: minutes(8)?,
                ninetieth_minutes: minutes(9)?,
            })
        };
        self.lines(question, sql, line).await
    }

    /// Returns the highest number of seats taken at the same time, and when that was.
    ///
    /// # Errors
    /// If Postgres cannot be read.
    pub async fn peaks(&self, view: &State, question: &Question) -> Result<UsageReport<Peak>, ReportError> {
        let key = match question.grouping {
            Grouping::Branch => "branch_id",
            Grouping::Area => "area_id",
            Grouping::All | Grouping::Hour => "0",
        };
        let sql = format!(
            "WITH kept AS ({KEPT}), steps AS ( \
             SELECT {key} AS key, begun AS at, count(*) AS step FROM kept WHERE area_id >= 0 GROUP BY 1, 2 \
             UNION ALL SELECT {key}, ended, -count(*) FROM kept WHERE area_id >= 0 GROUP BY 1, 2), \
             levels AS (SELECT key, at, sum(sum(step)) OVER (PARTITION BY key ORDER BY at) AS level \
             FROM steps GROUP BY key, at) \
             SELECT DISTINCT ON (key) key, level::bigint, at FROM levels ORDER BY key, level DESC, at"
        );
        let places = SeatLocations::of(view.catalog(), question);
        let mut lines = counting::seats(view, question);
        let at = self
            .answered(async {
                let mut moment = self.moment().await?;
                let asked = statement(AssertSqlSafe(sql)).bind(instant(question.interval.start()));
                let asked = asked.bind(instant(question.interval.end())).bind(places.areas).bind(places.branches);
                let rows = asked.fetch_all(&mut *moment.transaction).await?;
                for row in &rows {
                    let key = place(row, 0)?;
                    let group = match question.grouping {
                        Grouping::Branch => Group::Branch(BranchId(key)),
                        Grouping::Area => Group::Area(AreaId(key)),
                        Grouping::All | Grouping::Hour => Group::All,
                    };
                    let reached: jiff_sqlx::Timestamp = row.try_get(2)?;
                    let line = lines.entry(group).or_default();
                    line.reach(count(row, 1)?, Timestamp(reached.to_jiff().as_microsecond()));
                }
                Ok(moment.at)
            })
            .await?;
        Ok(UsageReport { lines: lines.into_iter().collect(), at })
    }

    /// Runs a statement whose first three columns name the group of each line.
    async fn lines<T>(
        &self,
        question: &Question,
        sql: String,
        line: impl Fn(&PgRow) -> Result<T, sqlx::Error>,
    ) -> Result<UsageReport<T>, ReportError> {
        let report = self.answered(async {
            let mut moment = self.moment().await?;
            let asked = statement(AssertSqlSafe(sql)).bind(instant(question.interval.start()));
            let rows = asked.bind(instant(question.interval.end())).fetch_all(&mut *moment.transaction).await?;
            let mut lines = BTreeMap::new();
            for row in &rows {
                let area = row.try_get::<Option<i64>, _>(1)?;
                let area = area.map(|id| AreaId(u32::try_from(id).unwrap_or(u32::MAX)));
                let hour = u8::try_from(row.try_get::<i32, _>(2)?).unwrap_or_default();
                lines.insert(question.group(BranchId(small(row, 0)?), area, hour), line(row)?);
            }
            Ok(UsageReport { lines: lines.into_iter().collect(), at: moment.at })
        });
        Ok(report.await?)
    }
}

/// Returns a day shortly before the interval, in seconds. Times relative to it fit into a Postgres integer.
fn base_s(question: &Question) -> i64 {
    (question.interval.start().0.div_euclid(SECOND_US)).div_euclid(86_400) * 86_400 - 3 * 86_400
}

/// Area and branch of each seat, by seat id. Seats outside the question have -1.
struct SeatLocations {
    areas: Vec<i32>,
    branches: Vec<i32>,
}

impl SeatLocations {
    fn of(catalog: &Catalog, question: &Question) -> Self {
        let mut places = Self { areas: Vec::new(), branches: Vec::new() };
        for (id, seat) in catalog.seats().filter(|(_, seat)| question.covers(seat.branch)) {
            let of = |place: u32| i32::try_from(place).unwrap_or(-1);
            for (places, place) in [(&mut places.areas, of(seat.area.0)), (&mut places.branches, of(seat.branch.0))] {
                places.resize(places.len().max(id.0 as usize + 1), -1);
                places[id.0 as usize] = place;
            }
        }
        places
    }
}

/// Builds the statement that counts the reservations of each area that last through a change of the clocks ($6) in some
/// branches ($7), and those of them that were used through it. Seats in use count until now ($5).
fn spanning() -> String {
    format!(
        "SELECT area_id, count(*), count(*) FILTER (WHERE used OR in_use AND greatest(least(ended, $5), begun) >= $6) \
         FROM ({KEPT}) kept WHERE area_id >= 0 AND begun < $6 AND ended >= $6 AND branch_id = ANY($7) GROUP BY 1"
    )
}

/// A change of the clocks in some branches, with the local seconds before and after it.
struct ClockChange {
    at: Timestamp,
    branches: Vec<i32>,
    before_s: i64,
    after_s: i64,
}

impl ClockChange {
    /// Corrects the hours of spans whose ends were counted with the offsets before and after this change.
    fn correct(&self, hours: &mut HourlySeconds, count: i64) {
        hours.add(SpanEnds::of_many(self.before_s, count), 1);
        hours.add(SpanEnds::of_many(self.after_s, count), -1);
    }
}

fn clock_changes(catalog: &Catalog, question: &Question) -> Result<Vec<ClockChange>, ExpandError> {
    let mut changes = Vec::new();
    for (name, offsets) in offsets(catalog, question)? {
        let branches = catalog.every_branch().filter(|(_, branch)| branch.time_zone.as_str() == name);
        let branches: Vec<i32> = branches.filter_map(|(id, _)| i32::try_from(id.0).ok()).collect();
        for ((_, before), (at, after)) in offsets.iter().zip(offsets.iter().skip(1)) {
            let second = at.0.div_euclid(SECOND_US);
            let (before_s, after_s) = (second + before, second + after);
            changes.push(ClockChange { at, branches: branches.clone(), before_s, after_s });
        }
    }
    Ok(changes)
}

/// Builds the statement for the utilization. It groups by area and by the hours in which reservations begin and end;
/// for seats in use, the current time ($5) counts as their end (see [`SpanEnds`]).
///
/// `OFFSET 0` keeps Postgres from inlining the terms, which it would then calculate three times for each of a million
/// rows.
pub(crate) fn utilization(catalog: &Catalog, question: &Question) -> Result<String, ExpandError> {
    let base_s = base_s(question);
    let second = |at: &str| {
        let offset = offset_sql(catalog, question, "branch_id", at)?;
        Ok::<_, ExpandError>(format!("(floor(date_part('epoch', {at}))::bigint - {base_s})::int + {offset}"))
    };
    Ok(format!(
        "SELECT area_id, b / 3600 % 24, e / 3600 % 24, u / 3600 % 24, used, count(*), sum(b), sum(b % 3600), sum(e), \
         sum(e % 3600), sum(u), sum(u % 3600), count(*) FILTER (WHERE is_begun) FROM ( \
         SELECT area_id, used, {begun} AS b, {ended} AS e, \
         CASE WHEN in_use THEN {left} END AS u, starts_at >= $1 AS is_begun FROM ({KEPT}) kept OFFSET 0) ends \
         WHERE area_id >= 0 GROUP BY 1, 2, 3, 4, 5",
        begun = second("begun")?,
        ended = second("ended")?,
        left = second("greatest(least(ended, $5), begun)")?,
    ))
}

fn tally(row: &PgRow, base_s: i64, tally: &mut AreaTally) -> Result<(), sqlx::Error> {
    let count = row.try_get::<i64, _>(5)?;
    let ends = |hour: u8, column: usize| {
        let sum_s = row.try_get::<i64, _>(column)? + count * base_s;
        Ok::<_, sqlx::Error>(SpanEnds { hour, count, sum_s, rest_sum_s: row.try_get(column + 1)? })
    };
    let hour = |column: usize| {
        let hour = row.try_get::<Option<i32>, _>(column)?;
        Ok::<_, sqlx::Error>(hour.map(|hour| u8::try_from(hour).unwrap_or_default()))
    };
    let begun_at = hour(1)?.unwrap_or_default();
    let begun = ends(begun_at, 6)?;
    let ended = ends(hour(2)?.unwrap_or_default(), 8)?;
    tally.kept.add(ended, 1);
    tally.kept.add(begun, -1);
    let left = match hour(3)? {
        Some(now) => Some(ends(now, 10)?),
        None => row.try_get::<bool, _>(4)?.then_some(ended),
    };
    if let Some(left) = left {
        tally.used.add(left, 1);
        tally.used.add(begun, -1);
    }
    tally.reservations[usize::from(begun_at)] += row.try_get::<i64, _>(12)?.cast_unsigned();
    Ok(())
}

/// Returns the columns for branch, area and hour, with constants for those that the report does not group by.
fn grouping(catalog: &Catalog, question: &Question, branch: &str, area: &str, at: &str) -> Result<String, ExpandError> {
    let (none, no_area) = ("0::bigint", "NULL::bigint");
    Ok(match question.grouping {
        Grouping::All => format!("{none}, {no_area}, 0"),
        Grouping::Branch => format!("{branch}, {no_area}, 0"),
        Grouping::Area => format!("{branch}, {area}, 0"),
        Grouping::Hour => {
            let offset = offset_sql(catalog, question, branch, at)?;
            let hour = format!("((floor(date_part('epoch', {at}))::bigint + {offset}) / 3600 % 24)::int");
            format!("{none}, {no_area}, {hour}")
        }
    })
}

/// Returns the offset of a branch's local time from UTC in seconds, as SQL. Postgres knows time zones, too, but using
/// them takes longer than the rest of the report.
fn offset_sql(catalog: &Catalog, question: &Question, branch: &str, at: &str) -> Result<String, ExpandError> {
    let by_zone = offsets(catalog, question)?;
    let of_zone = |zone: &crate::usage::local_hours::Offsets| {
        let mut changes: Vec<_> = zone.iter().collect();
        let (_, last) = changes.pop().unwrap_or_default();
        let mut sql = String::new();
        // Each offset is valid until the next one begins.
        let until = zone.iter().skip(1).map(|(from, _)| from);
        for ((_, offset), until) in changes.into_iter().zip(until) {
            let until_s = until.0.div_euclid(SECOND_US);
            sql += &format!(" WHEN {at} < to_timestamp({until_s}) THEN {offset}");
        }
        if sql.is_empty() { format!("{last}") } else { format!("(CASE{sql} ELSE {last} END)") }
    };
    if by_zone.len() < 2 {
        return Ok(by_zone.values().next().map_or_else(|| "0".to_owned(), of_zone));
    }
    let mut sql = String::from("(CASE");
    for (name, zone) in &by_zone {
        let branches = catalog.every_branch().filter(|(_, branch)| branch.time_zone.as_str() == name);
        let ids: Vec<String> = branches.map(|(id, _)| id.0.to_string()).collect();
        sql += &format!(" WHEN {branch} IN ({}) THEN {}", ids.join(", "), of_zone(zone));
    }
    Ok(sql + " ELSE 0 END)")
}

fn of_branch(question: &Question, column: &str) -> String {
    question.branch.map(|branch| format!("AND {column} = {}", branch.0)).unwrap_or_default()
}

fn count(row: &PgRow, column: usize) -> Result<u64, sqlx::Error> {
    row.try_get::<i64, _>(column).map(i64::cast_unsigned)
}

fn small(row: &PgRow, column: usize) -> Result<u32, sqlx::Error> {
    row.try_get::<i64, _>(column).map(|id| u32::try_from(id).unwrap_or(u32::MAX))
}

fn place(row: &PgRow, column: usize) -> Result<u32, sqlx::Error> {
    row.try_get::<i32, _>(column).map(|id| u32::try_from(id).unwrap_or(u32::MAX))
}
