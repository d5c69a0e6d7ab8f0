// Defines a generic HTTP endpoint as an outside system, with an optional health check path.

import * as s from "../../core/config/settings.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { defineSystem } from "../system/define.ts";
import { effects } from "./effects.ts";
import { readPath, toRelativePath } from "./read-call.ts";

const settings = s.object("Its own settings.", [], {
  checkPath: s.kind<string>({ type: "string", pattern: "^(/|(/[A-Za-z0-9_-][A-Za-z0-9._-]*)+/?)$" })(
    "A path below `url` that health checks may GET without approval. By default it is not checked.",
    { examples: ["/healthz"] },
  ),
});

export type Settings = s.ValueOf<typeof settings>;
type Endpoint = Settings & { readonly api: JsonApi };

export const system = defineSystem<Endpoint, Settings>({
  name: "endpoints",
  title: "Endpoint",
  settings,
  open: (api, config) => ({ ...config, api }),
  examine: checkHealth,
  // Some webhooks act on a GET.
  isExamined: ({ checkPath }) => checkPath !== undefined,
  effects: ({ api }) => effects(api),
});

async function checkHealth({ api, checkPath }: Endpoint): Promise<Refusal | null> {
  if (checkPath === undefined) return null;
  const path = readPath(checkPath);
  if (isRefusal(path)) return path;
  const answer = await api.send({ method: "GET", path: toRelativePath(path) });
  if (answer.kind === "refused") return answer.refusal;
  return answer.status === 404 ? api.message(`it has no ${path}`) : null;
}
