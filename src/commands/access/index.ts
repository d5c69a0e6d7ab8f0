// Lists the verbs that grant and revoke temporary access.
import { canI } from "./can-i.ts";
import { done } from "./done.ts";
import { extend } from "./extend.ts";
import { fetchKubeconfig } from "./fetch.ts";
import { grant } from "./grant.ts";
import { grants } from "./grants.ts";
import { recording } from "./recording.ts";
import { recordings } from "./recordings.ts";
import { review } from "./review.ts";
import { reviews } from "./reviews.ts";
import { revoke } from "./revoke.ts";
import { shorten } from "./shorten.ts";
import { temp } from "./temp.ts";

export const access = {
  title: "Temporary access",
  verbs: [
    canI,
    reviews,
    grants,
    temp,
    grant,
    extend,
    revoke,
    done,
    shorten,
    fetchKubeconfig,
    recordings,
    recording,
    review,
  ],
} as const;
