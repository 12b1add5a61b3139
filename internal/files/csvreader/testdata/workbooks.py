"""Writes the workbooks of the tests into the current folder. It needs openpyxl, XlsxWriter and soffice."""
import datetime as dt
import os
import subprocess
import tempfile

import openpyxl
import xlsxwriter
from openpyxl.utils.datetime import CALENDAR_MAC_1904

HEADER = ["id", "name", "amount", "day", "at", "clock", "paid", "zip"]
ROWS = [
    [1, "Müller & <Söhne>", 0.1 + 0.2, dt.date(2024, 3, 1), dt.datetime(2024, 3, 1, 9, 5, 7), dt.time(9, 5, 7), True, "007"],
    [2, None, -1234.5, dt.date(1999, 12, 31), dt.datetime(2024, 3, 2), dt.time(23, 59, 59), False, "10115"],
]


def plain(name, is1904=False):
    book = openpyxl.Workbook()
    if is1904:
        book.epoch = CALENDAR_MAC_1904
    for row in [HEADER] + ROWS:
        book.active.append(row)
    book.create_sheet("empty")
    book.save(name)


def report(name):
    book = xlsxwriter.Workbook(name)
    sheet = book.add_worksheet("March")
    sheet.merge_range("B1:F1", "Orders of March")
    sheet.write_row("B3", ["region", "code", "price", "total", "note"])
    sheet.merge_range("B4:B5", "north")
    sheet.write("B7", "south")
    for row, code, price in [(3, 7, 12.5), (4, 10115, 3), (6, 42, 1.125)]:
        sheet.write(row, 2, code, book.add_format({"num_format": "00000"}))
        sheet.write(row, 3, price, book.add_format({"num_format": '#,##0.00 "USD days"'}))
    sheet.write_formula("E4", "=D4*2", None, 25)
    sheet.write_formula("E5", "=D5*2", None, 6)
    sheet.write_formula("E7", "=1/0", None, "#DIV/0!")
    sheet.write_rich_string("F4", "a ", book.add_format({"bold": True}), "b")
    sheet.write("F7", "c\r_x0041_")
    sheet.write_row("B9", ["Total", "", 16.625])
    book.add_worksheet("April").write_column("A1", ["n", 5])
    book.close()


def formulas(name):
    book = openpyxl.Workbook()
    for row in [["a", "b", "c"], [0.1, "=A2*3", '="x"&A2'], [0, "=A3*3", '=""']]:
        book.active.append(row)
    book.save(name)


def zeros(name):
    book = xlsxwriter.Workbook(name)
    book.add_worksheet().write_column("A1", ["a", "=1+1"])
    book.close()


def resave(name, to):
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["soffice", "--headless", "--convert-to", "xlsx", "--outdir", folder, name], check=True)
        with open(os.path.join(folder, name), "rb") as saved, open(to, "wb") as out:
            out.write(saved.read())


plain("openpyxl.xlsx")
plain("openpyxl-1904.xlsx", True)
report("report.xlsx")
formulas("uncalculated.xlsx")
zeros("uncalculated-zero.xlsx")
resave("openpyxl.xlsx", "libreoffice.xlsx")
resave("uncalculated.xlsx", "calculated.xlsx")
