"""Every difference from the latest release needs a reason, and every reason a difference."""

import unittest

from previous_release import DIFFERENCES, parse_differences, problems_of, read_failures

REPORT = """<testsuite><testcase classname="it.GroupIT" name="passes()"/>
<testcase classname="it.GroupIT" name="fails(int)[1]"><failure>java.lang.AssertionError: docs/a.md#b shows
first
docs/a.md#c shows
second
</failure></testcase></testsuite>"""
FIRST = "GroupIT.fails | first | A reason\n"
BOTH = FIRST + "GroupIT.fails | second | Another\n"


def problems(differences: str) -> list[str]:
    return problems_of(read_failures(REPORT), parse_differences(differences))


class DifferencesTest(unittest.TestCase):
    def test_each_wrong_example_needs_its_own_reason(self) -> None:
        self.assertEqual([len(problems(each)) for each in ("", FIRST, BOTH)], [2, 1, 0])

    def test_a_stale_line_fails(self) -> None:
        for line in ("passes | first", "gone | first", "fails | third"):
            [problem] = problems(f"{BOTH}GroupIT.{line} | A reason")
            self.assertIn("remove its line", problem)

    def test_a_run_without_tests_fails(self) -> None:
        self.assertEqual(problems_of({}, []), ["no test has run"])

    def test_a_line_needs_a_reason_and_a_class_that_runs(self) -> None:
        parse_differences(DIFFERENCES.read_text(encoding="utf-8"))
        for line in ("GroupIT.fails | first", "GroupIT.fails |  | A reason", "OtherIT.fails | first | A reason"):
            self.assertRaises(ValueError, parse_differences, line)
