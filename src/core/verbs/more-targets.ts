// Defines the parameter with which a verb takes objects of any kind as kubectl does: `KIND NAME…`.

import type { AnyAction } from "./action.ts";
import { optionalRest, type Param } from "./params.ts";

/** The words after `target`. The verb lists this as `others`, and gets the exact names of all objects but the first. */
export const moreTargets = (maxTargets: number, summary: string): Param<readonly string[]> => ({
  ...optionalRest({ usage: "NAME", summary }),
  maxTargets,
  read: (text) => text?.match(/\S+/g) ?? [],
});

export const takesMoreTargets = ({ params }: AnyAction): boolean => params.others?.maxTargets !== undefined;
