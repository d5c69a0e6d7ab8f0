// The refusals of the browser flow of a sign-in.

import type { Authentication, IdentityProvider } from "../../core/ports/identity-provider.ts";
import type { SignIn } from "../../core/records/sign-in.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { formatNewLinkHint } from "../../identity/sign-in-hints.ts";

export function refuseUnknownLink(): Refusal {
  return refuse(
    "sign-in-over",
    "This sign-in link is invalid or expired.",
    "For a new one, type in Slack: `/ops login`",
  );
}

export function refuseOtherBrowser(): Refusal {
  const message = "This sign-in was started in another browser, or this browser blocks cookies.";
  return refuse(
    "sign-in-over",
    message,
    "Use the browser in which you opened the link, or start again in Slack: `/ops login`",
  );
}

export function refuseForgotten({ purpose }: SignIn): Refusal {
  const message = "This sign-in was interrupted, and its data was deleted.";
  return refuse("sign-in-over", message, formatNewLinkHint(purpose));
}

export function refuseOtherState({ purpose }: SignIn): Refusal {
  const message = "This page belongs to another sign-in than the one in this browser.";
  return refuse("sign-in-refused", message, formatNewLinkHint(purpose));
}

export function refuseOtherIssuer({ purpose }: SignIn, proven: Authentication, from: IdentityProvider): Refusal {
  const message = `The sign-in came from ${proven.issuer} instead of ${from.issuer}.`;
  return refuse("sign-in-refused", message, formatNewLinkHint(purpose));
}

export function refuseOtherForm({ purpose }: SignIn): Refusal {
  const message = "This form was not sent from the sign-in page in this browser.";
  return refuse(
    "sign-in-refused",
    message,
    `Go back to the sign-in page and press its button. ${formatNewLinkHint(purpose)}`,
  );
}
