// Lets a request reach a page only with a session, within its rate, and not from another site's form.

import type { Route, WebRequest, WebResponse } from "../../../core/http/route.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { personRate } from "../../../dispatch/rate.ts";
import { findVisitor } from "../../../dispatch/web/sessions.ts";
import { isSameSecret } from "../../../identity/session.ts";
import { isFromOwnPage } from "../cookie.ts";
import { redirectTo } from "../page.ts";
import type { VisitorRoute } from "../visitors.ts";
import { paths, refusalPage, type Site } from "./site.ts";

/** Commands and votes have their own, lower limits. */
const pagesPerMinute = 240;

export const forgedRequest: Refusal = refuse(
  "forged-request",
  "This form was not sent from the bot's own page, or from one of an earlier session.",
  "Open the page again. If somebody sent you a link, tell your security team.",
);

const signedOut = refuse("sign-in-over", "Your session has ended, so nothing was done.", "Enter, and send it again.");

export function makeGuard(site: Site): (route: VisitorRoute) => Route {
  const { deps, cookies } = site;
  const rate = personRate("pages", pagesPerMinute);

  function withoutSession(route: VisitorRoute, id = ""): WebResponse {
    if (route.method === "POST") return refusalPage(signedOut);
    const back = route.path.replace(":id", () => id);
    return redirectTo(`${paths.enter}?${new URLSearchParams({ back })}`);
  }

  async function answer(route: VisitorRoute, request: WebRequest): Promise<WebResponse> {
    const visitor = await findVisitor(deps, cookies.session.read(request));
    if (visitor === null) return withoutSession(route, request.id);
    if (isRefusal(visitor)) return refusalPage(visitor);

    const tooMany = await rate.take(visitor.person.account.userId);
    if (tooMany !== null) return refusalPage(tooMany);

    if (route.method === "POST") {
      const hasToken = isSameSecret(new URLSearchParams(request.body).get("csrf"), visitor.csrfToken);
      if (!hasToken || !isFromOwnPage(request, deps.config.baseUrl)) return site.refuse(visitor.person, forgedRequest);
    }
    return route.answer(visitor, request);
  }

  return (route) => ({
    ...route,
    // The body of a stranger without any cookie is not read.
    refuses: (headers) =>
      route.method === "POST" && cookies.session.read({ headers }) === null ? refusalPage(signedOut) : null,
    answer: (request) => answer(route, request),
  });
}
