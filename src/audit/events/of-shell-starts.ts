// Audit events of a recorded shell up to its start. They belong to the request of its grant.
import { count, type EventKind, personRequestEvent, text } from "./event-kind.ts";

const details = {
  shell: text("The shell's id."),
  cluster: text("The pod's cluster."),
  namespace: text("The pod's namespace."),
  pod: text("The pod's name."),
  podUid: text("The pod's uid."),
  container: text("The container."),
  command: text("The program and its arguments, quoted as for a shell."),
  user: text("The holder's user name in the cluster."),
};
const sample = {
  shell: "sh-4k7m2qx",
  cluster: "production",
  namespace: "shop",
  pod: "cart-0",
  podUid: "0b6f1f0e-6c2a-4d0b-9a57-3f1c2d4e5a6b",
  container: "cart",
  command: "sh",
  user: "oidc:ana@example.com",
};

export const shellStartEvents = {
  "shell.confirmed": {
    details,
    required: Object.keys(details),
    failure: "request.refused",
    success: personRequestEvent({ code: "shell.confirmed", details: sample }),
  },
  "shell.opened": {
    details: { ...details, until: count("When its grant ends as of now, in ms since 1970.") },
    required: [...Object.keys(details), "until"],
    failure: "request.refused",
    success: personRequestEvent({ code: "shell.opened", details: { ...sample, until: 1_767_227_400_000 } }),
  },
} as const satisfies Record<string, EventKind>;
