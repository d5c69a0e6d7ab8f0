// An identity service with sign-in turned off, which leaves a person's groups unchanged.
import type { Identity } from "../../src/core/ports/identity.ts";
import { refuse } from "../../src/core/refusal.ts";

const off = async () => refuse("sign-in-off", "No sign-in is configured here.", "Nothing can be typed instead.");

export const noIdentity: Identity = {
  provider: null,
  begin: off,
  handOver: off,
  enrol: off,
  logOut: off,
  unlink: off,
  groupSources: ({ groups, weakGroups }) => ({
    groups: groups.map((group) => ({
      group,
      from: ["by the configuration"],
      is: weakGroups?.includes(group) === true ? ("weak" as const) : ("sure" as const),
    })),
    tooOld: null,
  }),
};
