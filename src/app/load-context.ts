// The context for validating a configuration: the policy checks and the bot's verbs.

import { checkPolicy } from "../approvals/lint/check.ts";
import { verbNames, verbs } from "../commands/index.ts";
import type { LoadContext } from "../config/load.ts";
import { whyNoItem, whyNoReport } from "../dispatch/parse/report-command.ts";
import { whyAmbiguous } from "../dispatch/parse/respell.ts";
import { stepCommand } from "../dispatch/parse/step-command.ts";

export const loadContext: LoadContext = {
  ...verbNames,
  check: checkPolicy,
  whyNoReport: (command) => whyNoReport(command, verbs),
  whyNoItem: (command) => whyNoItem(command, verbs),
  stepCommand: (command) => stepCommand(command, verbs),
  whyAmbiguous: (command, isConfigured) => whyAmbiguous(command, verbs, isConfigured),
};
