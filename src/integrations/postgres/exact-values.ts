// The settings with which the text of a value is exact, and does not depend on the defaults of a server, database or role.

/** The time zone and the locale of money are not among them, since they would change what a write stores. */
export const exactValueSettings = {
  client_encoding: "UTF8",
  standard_conforming_strings: "on",
  // Any positive number gives the shortest text that reads back to the same float.
  extra_float_digits: "3",
  // The order in which dates are read stays the server's.
  DateStyle: "ISO",
  IntervalStyle: "postgres",
  bytea_output: "hex",
} as const;
