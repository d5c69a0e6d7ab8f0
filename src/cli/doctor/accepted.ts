// Checks that the configuration file matches the accepted settings that the bot runs with.
// They differ after a restore, or after a change that nobody approved.

import { configDifferences } from "../../app/file-differs.ts";
import { loadContext } from "../../app/load-context.ts";
import { checkOpenable } from "../../app/openable.ts";
import { acceptText } from "../../app/policy.ts";
import { completeApprovedParts, normalizeApprovedParts } from "../../config/approved-sections.ts";
import { isConfigErrors, withPolicy } from "../../config/load.ts";
import { renderConfigErrors } from "../../config/problem.ts";
import { type JsonObject, mapAt } from "../../core/json/json.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { storedSetting } from "../../store/offline.ts";
import { storedSettingOn } from "../../store/postgres/offline.ts";
import { openLog } from "../log.ts";
import { type Check, type CheckContext, fail, ok, warn } from "./finding.ts";

const what = "accepted configuration";

export const checkAccepted: Check = async (context) => {
  const { config, database } = context;
  const stored = await (database === null
    ? storedSetting(config.dataDirectory, "policy")
    : storedSettingOn(database, "policy"));
  if (stored === null) return [];
  const source = completeApprovedParts(mapAt(JSON.parse(stored) as JsonObject, "source"), config.file);
  const fields = configDifferences(normalizeApprovedParts(source), normalizeApprovedParts(config.policySource));
  if (fields.length === 0) return [ok(what, "The file matches the accepted settings.")];
  const differs = `The bot runs with the accepted settings, and the file differs: ${fields.join("; ")}.`;
  const why = await checkCanStart(context, source);
  if (why === null) return [warn(what, `${differs} The checks here use the file.`, acceptText(config))];
  return [fail(what, `${differs} The bot can't start with the accepted settings: ${why}`, acceptText(config))];
};

async function checkCanStart({ config, secrets }: CheckContext, source: JsonObject): Promise<string | null> {
  const accepted = withPolicy(config, source, loadContext);
  if (isConfigErrors(accepted)) return renderConfigErrors(accepted);
  return checkOpenable(accepted, {
    secrets: { ...secrets, botToken: "", appToken: null, signingSecret: null, apiUrl: null },
    clock: systemClock,
    log: openLog("silent"),
    fakes: { providers: false },
  });
}
