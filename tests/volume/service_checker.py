"""Checks the two rules of the service, by what clients and `quorate status` saw during one fault:

1. If a healthy majority and a healthy host exist, the service comes back by itself.
2. If the service is down, or one more fault would stop it, the status says so, and names the cause. While it is
   down, the condition of a critical alert is true.
"""

import dataclasses
import itertools
import re

MAX_UNNAMED_S = 30
CAUSE = re.compile(r"(?:is down|can commit: no|can read: no) \((\w+)\)|(cannot reach|unreachable|catching_up)"
                   r"|^(?:error|quorate): (.{0,40})", re.MULTILINE)


@dataclasses.dataclass
class StatusSample:
    began_s: float
    ended_s: float
    code: int
    text: str
    # The critical alerts whose condition is true.
    alerts: frozenset = frozenset()

    def causes(self):
        return {"".join(groups) for groups in CAUSE.findall(self.text)} if self.code else set()


@dataclasses.dataclass
class Observation:
    """All times count from the start of the fault."""
    lasted_s: float
    responses_s: list
    samples: list
    has_same_process: bool = True

    def gaps(self):
        return list(itertools.pairwise([0, *sorted(self.responses_s), self.lasted_s]))

    def longest_gap_s(self):
        return max(end - begin for begin, end in self.gaps())

    def causes(self):
        return sorted({cause for sample in self.samples for cause in sample.causes()})

    def alerts(self):
        return sorted({alert for sample in self.samples for alert in sample.alerts})


def find_service_violations(fault, seen):
    violations = []
    if fault.back_within_s is not None and seen.longest_gap_s() > fault.back_within_s:
        violations.append(f"no client was served for {seen.longest_gap_s():.0f} s")
    if fault.keeps_process and not seen.has_same_process:
        violations.append("the application was started again without need")
    for begin, end in seen.gaps():
        late = [each for each in seen.samples if begin + MAX_UNNAMED_S <= each.began_s and each.ended_s <= end]
        violations += [f"the status named no cause after {each.ended_s - begin:.0f} s without service"
                       for each in late if not each.causes()][:1]
        violations += [f"no alert's condition was true after {each.ended_s - begin:.0f} s without service"
                       for each in late if not each.alerts][:1]
    if fault.named and not any(each.code and fault.named in each.text for each in seen.samples):
        violations.append(f"the status has not said '{fault.named}'")
    return [f"{fault.name}: {violation}" for violation in violations]
