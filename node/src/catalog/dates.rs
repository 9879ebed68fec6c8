//! Reads dates as spreadsheets save them. The rest of a table tells whether `03/04/2027` is in March or in April.

use jiff::civil::Date;

use super::table::TableRows;

/// The order of day and month in a date with slashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum DateOrder {
    DayFirst,
    MonthFirst,
    #[value(skip)]
    Unknown,
}

impl DateOrder {
    /// Returns the order of a column. A date such as `30/09/2027` decides, or else the country of the file.
    #[must_use]
    pub fn of(table: &TableRows, column: &str) -> Self {
        let rules_out = |other: Self| {
            let mut dates = table.rows.iter().map(|row| row.get(column)).filter(|text| text.contains('/'));
            dates.any(|text| Self::Unknown.read(text).is_some() && other.read(text).is_none())
        };
        // No country with a decimal comma writes the month first. Headings prove nothing: an English LibreOffice
        // writes American dates below French ones.
        let is_continental = table.rows.first().is_some_and(|row| row.decimal == ',');
        match (rules_out(Self::MonthFirst), rules_out(Self::DayFirst)) {
            (true, false) => Self::DayFirst,
            (false, true) => Self::MonthFirst,
            (false, false) if is_continental => Self::DayFirst,
            _ => Self::Unknown,
        }
    }

    /// Returns the date at the start of a text, or `None` if it has no meaning or several. LibreOffice writes years
    /// with two digits, which count from 2000.
    #[must_use]
    pub fn read(self, text: &str) -> Option<Date> {
        let text = text.trim().split([' ', 'T']).next()?.trim_end_matches('日');
        let parts: Vec<&str> = text.split(['-', '.', '/', '年', '月']).collect();
        let [first, second, third] = parts[..] else { return None };
        let date = |year: &str, month: &str, day: &str| {
            let century = match year.len() {
                2 => 2000,
                4 => 0,
                _ => return None,
            };
            Date::new(century + year.parse::<i16>().ok()?, month.parse().ok()?, day.parse().ok()?).ok()
        };
        let (day_first, month_first) = (date(third, second, first), date(third, first, second));
        match self {
            _ if first.len() == 4 || text.contains('年') => date(first, second, third),
            _ if text.contains('.') => day_first,
            Self::DayFirst => day_first,
            Self::MonthFirst => month_first,
            // In China, `27-09-30` and `27/9/30` begin with the year.
            _ if third.len() == 2 && (text.contains('-') || second.len() == 1 && month_first.is_none()) => None,
            Self::Unknown if day_first == month_first => day_first,
            Self::Unknown => day_first.xor(month_first),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_is_read_in_every_form_that_has_one_meaning() {
        let forms = ["2027-09-30", "30.09.2027", "30.9.2027", "30.09.27", "2027/9/30", "2027年9月30日", "30/09/2027"];
        for text in forms.into_iter().chain(["9/30/2027", "09/30/27", "2027-09-30T00:00", "30.09.2027 00:00"]) {
            assert_eq!(DateOrder::Unknown.read(text), Some(jiff::civil::date(2027, 9, 30)), "{text}");
        }
        for text in ["03/04/2027", "27/9/30", "27-09-30", "31.09.2027", "30.09.202", "46660"] {
            assert_eq!(DateOrder::Unknown.read(text), None, "{text}");
        }
    }
}
