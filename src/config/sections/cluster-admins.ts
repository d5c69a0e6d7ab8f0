// Defines `clusters[].admins`: who keeps standing rights on purpose.

import type { DeclaredAdmin } from "../../core/config/declared-admin.ts";
import * as s from "../../core/config/settings.ts";
import { at } from "../../core/json/json.ts";
import { checkThat } from "../checks.ts";

const admin = s.object(
  "A user or a group, as the cluster names it.",
  ["for"],
  {
    for: s.choice(["emergencies", "upgrades"] as const)("What its rights are kept for."),
    user: s.text("A user. A service account is `system:serviceaccount:NAMESPACE:NAME`."),
    group: s.text("A group."),
  },
  {
    check: checkThat(
      (written) => (at(written, "user") === undefined) !== (at(written, "group") === undefined),
      "Write either user or group.",
    ),
  },
);

export const admins = s.list(
  "Who keeps standing rights on purpose. `checks bypass` lists them, and does not advise their removal. It gives no right.",
  admin,
);

export function declaredAdmin({ for: purpose, user, group = "" }: s.ValueOf<typeof admin>): DeclaredAdmin {
  return user === undefined ? { kind: "Group", name: group, purpose } : { kind: "User", name: user, purpose };
}
