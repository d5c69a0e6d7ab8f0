// The operator for sync runs of Hightouch. Source: its REST API, version 1.
import { textAt } from "../../../core/json/json.ts";
import { refused } from "../common/answers.ts";
import { buildSpecSchema, defineAdapter } from "../common/define.ts";
import { createCaller, fixedToken } from "../common/platform.ts";
import { readNetwork, readOrigin, requiredVariable } from "../common/variables.ts";
import { start } from "./start.ts";
import { readStatus, title } from "./status.ts";

const properties = {
  syncId: {
    title: "Sync id",
    description: "The number in the address of the sync's page. Give this or the slug.",
    type: "integer",
    minimum: 1,
    maximum: Number.MAX_SAFE_INTEGER,
  },
  syncSlug: {
    title: "Sync slug",
    description: "The slug of the sync, such as customers-to-salesforce. Give this or the id.",
    type: "string",
    maxLength: 255,
    pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]*$",
  },
  fullResync: {
    title: "Full resync",
    description: "Send all rows again, not only those that changed.",
    type: "boolean",
  },
  resetCDC: {
    title: "Reset change tracking",
    description: "Record the current rows as synced without sending them.",
    type: "boolean",
  },
};

export const hightouch = defineAdapter({
  name: "hightouch",
  title,
  type: "sync-run",
  specSchema: {
    ...buildSpecSchema("Sync run", [], properties),
    oneOf: [{ required: ["syncId"] }, { required: ["syncSlug"] }],
  },
  variables: {
    HIGHTOUCH_API_KEY: "An API key of the workspace.",
    HIGHTOUCH_URL: "Optional. Default: https://api.hightouch.com",
  },
  runs(env) {
    const signIn = fixedToken(requiredVariable(env, "HIGHTOUCH_API_KEY", "an API key of the workspace"));
    const base = `${readOrigin(env, "HIGHTOUCH_URL", "https://api.hightouch.com")}/api/v1`;
    const ask = createCaller({ ...readNetwork(env), title, base, signIn });
    return {
      start: (spec, call) => start(ask, spec, call),
      look: (handle, call) => readStatus(ask, handle, call),
      cancel: async (handle) =>
        refused(
          `Hightouch's API can't cancel a run. Cancel run ${textAt(handle, "runId")} of sync ${textAt(handle, "syncId")} in the Hightouch app, or wait for its end.`,
        ),
    };
  },
});
