// Defines the `accounts` section: the identities under which the bot runs unattended commands.
import { isReservedName } from "../../core/account.ts";
import * as s from "../../core/config/settings.ts";
import { checkThatText, uniqueNames } from "../checks.ts";
import { name } from "../kinds.ts";

const clusterName = s.kind<string>({
  type: "string",
  pattern: "^[!-~]([ -~]{0,251}[!-~])?$",
  examples: ["countersign-reports"],
  check: checkThatText(
    (written) => !isReservedName(written),
    "is reserved: names that begin with system: or countersign:approved: are never an account's, nor is the Secret reader's.",
  ),
});

const account = s.object(
  "An account. It never requests or approves. It changes something only in an approved runbook or schedule.",
  ["name", "title", "user"],
  {
    name: name("What this file calls it. Rules match it with `subjects: account:NAME`.", { examples: ["reports"] }),
    title: s.text("What people see."),
    user: clusterName("Its user name in every cluster. The bot impersonates it there."),
    groups: s.list("Its groups in every cluster.", clusterName("A group."), { default: [] }),
  },
);

export const accounts = s.list(
  "Accounts for commands that nobody types: `reports`, `watches`, `runbooks`, `schedules` and `incidents.alerts`.",
  account,
  {
    default: [],
    check: uniqueNames("account"),
  },
);
