// Audit events of a shell's end and of its recording. They hold the recording's size and hash, never its content.
import type { EventKind } from "./event-kind.ts";
import { booleanDetail, botEvent, count, personRequestEvent, says, text, textOrNull } from "./event-kind.ts";

const shell = {
  shell: text("The shell's id."),
  holder: text("The member id of the person who had the shell."),
  cluster: text("The pod's cluster."),
  namespace: text("The pod's namespace."),
  pod: text("The pod's name."),
  container: text("The container."),
};
const file = {
  bytes: count("The size of the recording's file."),
  sha256: textOrNull("What `sha256sum` prints for that file. Null if nothing was stored, or it can't be read."),
};

const sampleShell = {
  shell: "sh-4k7m2qx",
  holder: "U061F7AUR",
  cluster: "prod",
  namespace: "shop",
  pod: "cart-0",
  container: "cart",
};
const sampleFile = { bytes: 5210, sha256: "dc51b8c96c2d745df3bd5590d990230a482fd247123599548e0632fdbf97fc22" };
const ofGrant = { version: null, digest: null, channel: null };

export const recordingEvents = {
  "shell.ended": {
    details: {
      ...shell,
      cause: text("Why it ended, such as `exited`, `grant-ended`, `halted`, `size-limit` or `bot-died`."),
      exitCode: { type: ["integer", "null"], description: "The command's exit code, if the bot got one." },
      ...file,
      isComplete: booleanDetail("False if the bot died or a write failed. The last second may then be missing."),
    },
    required: [...Object.keys(shell), "cause", "exitCode", "bytes", "sha256", "isComplete"],
    failure: "request.refused",
    success: personRequestEvent({
      ...ofGrant,
      actor: null,
      code: "shell.ended",
      details: { ...sampleShell, cause: "exited", exitCode: 0, ...sampleFile, isComplete: true },
    }),
  },
  "recording.handed-over": {
    details: { ...shell, ...file, says },
    required: [...Object.keys(shell), "bytes", "sha256"],
    success: personRequestEvent({
      ...ofGrant,
      code: "recording.handed-over",
      details: { ...sampleShell, ...sampleFile },
    }),
    failure: personRequestEvent({
      ...ofGrant,
      code: "recording.handed-over",
      outcome: "failed",
      details: { ...sampleShell, says: "The recording of sh-4k7m2qx does not match its hash in the audit log." },
    }),
  },
  "recording.erased": {
    details: { shell: shell.shell },
    required: ["shell"],
    failure: "request.refused",
    success: botEvent({ code: "recording.erased", details: { shell: sampleShell.shell } }),
  },
} as const satisfies Record<string, EventKind>;
