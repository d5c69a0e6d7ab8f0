// `call`: sends one HTTP request to a configured endpoint.

import { httpCall } from "../../core/records/http-call.ts";
import { parsedFlag, parsedWord } from "../../core/verbs/params.ts";
import { example, readBody, readMethod, readPath, refuseCall } from "./read-call.ts";
import { system } from "./system.ts";

export const call = system.change({
  name: "call",
  intent: "other",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Send one HTTP request to a configured endpoint",
  examples: ["call POST /cache/flush", example],
  params: {
    method: parsedWord({ usage: "METHOD", summary: "GET, POST, PUT, PATCH or DELETE" }, readMethod),
    path: parsedWord({ usage: "PATH", summary: "below the endpoint's URL; may have a query" }, readPath),
    body: parsedFlag({ usage: "JSON", summary: "what to send, in single quotes" }, readBody),
  },
  observe: async () => null,
  decide: (_facts, { method, path, body }) => {
    if (method === "GET" && body !== undefined) return refuseCall(`GET ${path} cannot have a --body.`);
    return {
      title: `Call ${method} ${path}`,
      effect: httpCall,
      on: `${method} ${path.split("?")[0]}`,
      input: { method, path, ...body },
      before: null,
      notes: ["It is sent once. The bot cannot check what it changes."],
      undo: { kind: "none", because: "The bot does not know what the call changes." },
    };
  },
});
