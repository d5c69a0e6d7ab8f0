// Audit events of passkeys. They are never pruned, since a vote's signature is checked against them.
import { type EventKind, personEvent, requestEvent, says, text, textOrNull } from "./event-kind.ts";

const key = {
  key: text("WebAuthn's credential id, in base64url."),
  fingerprint: text("The first 128 bits of the public key's SHA-256, as owner and approvers saw them."),
  userId: text("The Slack account of the key's owner."),
};
const sampleKey = {
  key: "mJ3kq0v9Rk2b7XcN1sYw4A",
  fingerprint: "3f9a 07c2 5be1 d840 6a1f 92c7 e03b 48d5",
  userId: "U061F7AUR",
};

export const passkeyEvents = {
  "passkey.enrolled": {
    details: {
      ...key,
      publicKey: text("The COSE key, in base64url."),
      origin: text("The address of the web page at which it signs."),
      says,
    },
    required: ["key", "publicKey", "origin", "fingerprint", "userId"],
    success: requestEvent({
      code: "passkey.enrolled",
      details: { ...sampleKey, publicKey: "pQECAyYgASFYIA", origin: "https://ops.example.com" },
    }),
    failure: "request.refused",
  },
  "passkey.removed": {
    details: { ...key, why: textOrNull("The reason that was given."), says },
    required: ["key", "fingerprint", "userId"],
    success: personEvent({ code: "passkey.removed", channel: null, details: { ...sampleKey, why: null } }),
    failure: "request.refused",
  },
} as const satisfies Record<string, EventKind>;
