"""Files of LibCal and LibreBooking, and people from workbooks. The columns are those of the originals."""

import json
from datetime import date, timedelta

import openpyxl
import pytest

from ground import need, run
from library import START, Library

SPACES = """Location,Category,Zone,Space Name,Type (B/C),Active/Inactive,Accessible
Bibliothèque Nord,Desks,First floor,Reading Room,C,A,
Bibliothèque Nord,Desks,First floor,Gallery,C,A,
Bibliothèque Nord,Study Rooms,,Room 110,B,A,Y
Bibliothèque Nord,Study Rooms,,Room 111,B,I,
"""
SEATS = "Space Name,Seat Name,Power Available\nReading Room,Seat 1,Y\nGallery,Seat 1,N\n"
TUESDAY = START + timedelta(days=(1 - START.weekday()) % 7)


def test_seats_and_bookings_of_libcal(ground):
    library = Library(ground)
    spaces, zone = ground.file("spaces.csv", SPACES), ["--time-zone", "Asia/Tokyo"]
    assert "name the table of seats" in library.carrel("catalog", "from-libcal", spaces, *zone, code=1)
    made = library.carrel("catalog", "from-libcal", spaces, ground.file("seats.csv", SEATS), *zone)
    assert "1 branches, 3 areas, 3 seats" in library.carrel("catalog", "import", ground.file("made.yaml", made))
    amy, day = library.person("amy"), TUESDAY.date()
    bookings = ground.file(
        "bookings.csv",
        f"""Booking ID,Space Name,Location,Email,From Date,From Time,To Date,To Time,Status,Seat Name
cs_1,Gallery,Bibliothèque Nord,Amy@example.org,{day},2:00pm,{day},4:00pm,Confirmed,Seat 1
cs_2,Room 110,Bibliothèque Nord,amy@example.org,{day},10:00,{day},11:00,Cancelled by User,
cs_3,Room 110,Bibliothèque Nord,ben@example.org,{day},10:00,{day},11:00,Confirmed,
cs_4,Room 110,Bibliothèque Nord,amy@example.org,2020-01-07,10:00,2020-01-07,11:00,Confirmed,
""",
    )
    refused = ["line 4: no account is called 'ben@example.org'"]
    for flags, new in [(["--dry-run"], 1), ([], 1), ([], 0)]:
        done = json.loads(library.carrel("import-bookings", bookings, *flags, "--output", "json", code=1))
        assert done == {"new": new, "known": 1 - new, "past": 1, "refused": refused}
    [booked] = library.call(amy, "reservations")["reservations"]
    assert (booked["seat"], booked["startTime"]) == ("branches/bibliotheque-nord/seats/seat-1", f"{day}T05:00:00Z")


def test_bookings_of_librebooking(ground):
    library, day = Library(ground), f"{START:%-d/%-m/%y}"
    for login, name in [("amy", "Amy Bell"), ("wei", "Wei Li"), ("li", "Wei Li")]:
        library.person(login, displayName=name)
    rows = [f'"{name}","S1","Essay",{day} 22:00,{day} 23:59' for name in ["Amy Bell", "Wei Li"]]
    file = ground.file("reservations.csv", "\n".join(["User,Resource,Title,Begin,End", *rows]))
    said = library.carrel("import-bookings", file, "--dates", "day-first", code=1)
    assert "line 3: more than one account is called 'Wei Li'" in said and "Booked: 1." in said


@pytest.mark.parametrize("form", ["xlsx", *(pytest.param(form, marks=pytest.mark.nightly) for form in ["ods", "csv"])])
def test_cells_with_dates_and_numbers(ground, form):
    library, book = Library(ground), openpyxl.Workbook()
    book.active.append(["Identifiant", "Matricule", "Date de fin"])
    book.active.append(["amy", 4711, date(2097, 4, 3)])
    book.active.append(["ben", 4712, date(2097, 9, 30)])
    book.active["C3"].number_format = "DD/MM/YY"
    book.active["B2"].number_format, book.active["C2"].number_format = "0.00", "DD/MM/YY"
    book.save(ground.folder / "people.xlsx")
    if form != "xlsx":
        need("soffice")
        run("soffice", "--headless", "--convert-to", form, "people.xlsx", cwd=ground.folder)
    library.carrel("users", "import", ground.folder / f"people.{form}", env={"TZ": "UTC"})
    profile = library.call(library.admin, "users/amy")["profile"]
    assert (profile["externalId"], profile["endTime"]) == ("4711", "2097-04-04T00:00:00Z")
