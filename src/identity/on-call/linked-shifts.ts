// Resolves on-call shifts that name a person by their sign-in to the linked Slack account.

import type { Subject } from "../../core/person.ts";
import { parseSubject } from "../../core/person.ts";
import type { OnCall, Shift } from "../../core/ports/on-call.ts";
import { isRefusal } from "../../core/refusal.ts";

/** A person who has not signed in has no known account. Their shift shows their subject and matches nobody. */
export function linkedShifts(onCall: OnCall, findUserId: (subject: Subject) => string | null): OnCall {
  const resolveUser = (shift: Shift): Shift => {
    const subject = shift.userId === null ? null : parseSubject(shift.userId);
    return subject === null ? shift : { ...shift, userId: findUserId(subject) };
  };
  return {
    schedules: () => onCall.schedules(),
    async onShift(name, at) {
      const found = await onCall.onShift(name, at);
      return isRefusal(found) ? found : { now: found.now.map(resolveUser), next: found.next.map(resolveUser) };
    },
  };
}
