// Checks that the configuration file matches the accepted settings that the bot runs with.
// They differ after a restore, or after a change that nobody approved.

import { fileDiffers } from "../../app/file-differs.ts";
import { loadContext } from "../../app/load-context.ts";
import { whyUnopenable } from "../../app/openable.ts";
import { acceptText } from "../../app/policy.ts";
import { completed, meaningOfParts } from "../../config/countersigned.ts";
import { isConfigErrors, withPolicy } from "../../config/load.ts";
import { renderConfigErrors } from "../../config/problem.ts";
import { type JsonObject, mapAt } from "../../core/json/json.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { storedSetting } from "../../store/at-rest.ts";
import { storedSettingOn } from "../../store/postgres/at-rest.ts";
import { openLog } from "../log.ts";
import { type Check, fail, ok, type Patient, warn } from "./finding.ts";

const what = "accepted configuration";

export const checkAccepted: Check = async (patient) => {
  const { config, database } = patient;
  const stored = await (database === null
    ? storedSetting(config.dataDirectory, "policy")
    : storedSettingOn(database, "policy"));
  if (stored === null) return [];
  const source = completed(mapAt(JSON.parse(stored) as JsonObject, "source"), config.file);
  const fields = fileDiffers(meaningOfParts(source), meaningOfParts(config.policySource));
  if (fields.length === 0) return [ok(what, "The file matches the accepted settings.")];
  const differs = `The bot runs with the accepted settings, and the file differs: ${fields.join("; ")}.`;
  const why = await whyNotStarted(patient, source);
  if (why === null) return [warn(what, `${differs} The checks here use the file.`, acceptText(config))];
  return [fail(what, `${differs} The bot can't start with the accepted settings: ${why}`, acceptText(config))];
};

async function whyNotStarted({ config, secrets }: Patient, source: JsonObject): Promise<string | null> {
  const accepted = withPolicy(config, source, loadContext);
  if (isConfigErrors(accepted)) return renderConfigErrors(accepted);
  return whyUnopenable(accepted, {
    secrets: { ...secrets, botToken: "", appToken: null, signingSecret: null, apiUrl: null },
    ...{ clock: systemClock, log: openLog("silent"), standIns: { providers: false } },
  });
}
