// Checks that each caller of the approval service has its own token. The bot does not start otherwise.
import { loadCheckedCallers } from "../../features/approval-service/callers.ts";
import { type Check, fail, ok } from "./finding.ts";

const topic = "approval service";

export const checkCallers: Check = async ({ config, secrets }) => {
  try {
    const names = loadCheckedCallers(config, secrets).map(({ name }) => name);
    return names.length === 0 ? [] : [ok(topic, `Each caller has its own token: ${names.join(", ")}.`)];
  } catch (error) {
    const hint = "Check “approval-service” in the configuration. To make a token: openssl rand -hex 24";
    return [fail(topic, `${(error as Error).message}.`, hint)];
  }
};
