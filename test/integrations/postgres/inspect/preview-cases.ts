// A schema, and scripts for which the server itself says what the preview should have said.

export const schema = `
CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION one() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
CREATE FUNCTION make() RETURNS void LANGUAGE plpgsql AS 'BEGIN CREATE TABLE made (a int); END';
CREATE TABLE t (i int, n numeric(9, 2), v varchar(10), x text, c char(5), at timestamp, tz timestamptz, f float8,
  j json, list varchar(10)[], m mood, net cidr);
INSERT INTO t VALUES (16777217, 100.55, 'abcdef', 'ok', 'ab', '2026-01-01 1:02:03.456', '2026-11-01 05:30Z', 0.123456789,
  '{"a":1,"a":2}', '{abc}', 'ok', '10.0.0.0/8');
CREATE TABLE par (id serial PRIMARY KEY, name text, code int UNIQUE); CREATE INDEX par_name ON par (name);
CREATE TABLE kid (id int, par int REFERENCES par ON UPDATE CASCADE, d int DEFAULT one());
CREATE VIEW names AS SELECT id AS number, name AS id FROM par; CREATE VIEW top AS SELECT id FROM names;
CREATE MATERIALIZED VIEW kept AS TABLE top;
CREATE TABLE pay (day int, code int REFERENCES par (code), m mood) PARTITION BY LIST (day);
CREATE TABLE pay_1 PARTITION OF pay FOR VALUES IN (1); CREATE TABLE pay_rest PARTITION OF pay DEFAULT;
CREATE TABLE loose (LIKE pay); CREATE INDEX pay_day ON pay (day);
CREATE TABLE animal (a int, b int); CREATE TABLE cat () INHERITS (animal); CREATE VIEW cats AS SELECT a FROM cat;
CREATE SCHEMA old; CREATE TABLE old."Odd name" (a serial); CREATE VIEW odd AS TABLE old."Odd name";
CREATE TABLE docs (id int); ALTER TABLE docs ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON docs USING (id = one());`;

const lines = (text: string) => text.trim().split("\n");

/** A column of `t`, and its new type. */
export const typeChanges = `i bigint|i int|i numeric|i text|i real|i float8|n integer|n numeric(12,2)|n numeric(12,3)
n numeric(9,1)|n numeric|n numeric(7,2)|n numeric(9)|v varchar(20)|v varchar(8)|v text|v varchar|v text USING v::text
v varchar(3) USING v::varchar(3)|v text USING upper(v)|x varchar|x varchar(9)|x mood USING x::mood|c char(9)|c text
at timestamptz|at timestamp(0)|at timestamp(6)|at date|tz timestamp|f real|f int|j jsonb|list text[]|list varchar(20)[]
list varchar[]|m text|net inet`.split(/[|\n]/);

export const working = lines(`
ALTER TABLE t ADD a int
ALTER TABLE t ADD a timestamptz NOT NULL DEFAULT now()
ALTER TABLE t ADD a uuid DEFAULT gen_random_uuid()
ALTER TABLE t ADD a int DEFAULT one()
ALTER TABLE t ADD a bigserial
ALTER TABLE t ADD a int GENERATED ALWAYS AS IDENTITY
ALTER TABLE t ADD a int GENERATED ALWAYS AS (i + 1) STORED
ALTER TABLE t ADD a positive
ALTER TABLE t ADD a int UNIQUE
ALTER TABLE t ADD a int REFERENCES par
ALTER TABLE t ADD IF NOT EXISTS i int DEFAULT one()
ALTER TABLE t ALTER i SET NOT NULL
ALTER TABLE t ADD CHECK (i > 0)
ALTER TABLE t ADD CHECK (i > 0) NOT VALID
ALTER TABLE t SET UNLOGGED
ALTER TABLE t SET LOGGED
CREATE INDEX ON t (i)
CREATE INDEX IF NOT EXISTS par_name ON par (name)
ALTER TABLE kid ALTER par TYPE bigint
ALTER TABLE par DROP CONSTRAINT par_pkey CASCADE
ALTER TABLE par DROP name CASCADE
ALTER TABLE par DROP code CASCADE
ALTER TABLE kid DROP CONSTRAINT kid_par_fkey
ALTER TABLE kid DROP par
ALTER TABLE animal DROP a CASCADE
ALTER TABLE ONLY animal DROP a
ALTER TABLE animal ADD c int
DROP VIEW names CASCADE
DROP TABLE par CASCADE
DROP TABLE animal CASCADE
DROP TABLE kid
DROP TABLE pay
DROP TABLE pay_1
DROP INDEX par_name
DROP INDEX pay_day
DROP TYPE mood CASCADE
DROP FUNCTION one CASCADE
DROP SCHEMA old CASCADE
CREATE TABLE pay_2 PARTITION OF pay FOR VALUES IN (2)
ALTER TABLE pay ATTACH PARTITION loose FOR VALUES IN (3)
ALTER TABLE pay DETACH PARTITION pay_1
CREATE TABLE a (id int PRIMARY KEY, up int REFERENCES a, par int REFERENCES par); CREATE INDEX ON a (up)
DROP MATERIALIZED VIEW kept; DROP VIEW names, top; ALTER TABLE par ALTER name TYPE varchar
DROP POLICY own ON docs; ALTER TABLE kid ALTER d DROP DEFAULT; DROP FUNCTION one()
DROP TABLE IF EXISTS nope; ALTER TABLE IF EXISTS nope ADD a int; DROP TRIGGER IF EXISTS a ON nope
ALTER TABLE t DROP IF EXISTS nope, DROP CONSTRAINT IF EXISTS nope
CREATE TABLE IF NOT EXISTS t (a int REFERENCES nope)
ALTER TABLE t RENAME TO u; ALTER TABLE u RENAME i TO k; ALTER TABLE u ALTER k TYPE bigint
ALTER TABLE t ADD i text, DROP i
ALTER TABLE t ADD a int, ALTER a SET DEFAULT 1, ADD UNIQUE (a); ALTER TABLE t DROP CONSTRAINT t_a_key
CREATE OR REPLACE VIEW cats AS SELECT 1 AS a; DROP TABLE cat
DROP TABLE kid; CREATE TABLE kid (z int); ALTER TABLE kid ALTER z TYPE text; ALTER TABLE par DROP CONSTRAINT par_pkey`);

/** Only held to not being refused. */
export const alsoWorking = lines(`
DO 'BEGIN CREATE TABLE a (b int); DROP VIEW cats; END'; ALTER TABLE a DROP b; DROP TABLE cat
SELECT make(); INSERT INTO made VALUES (1); CREATE INDEX ON made (a)
CREATE TABLE a (id serial); ALTER SEQUENCE a_id_seq RESTART; INSERT INTO a (id) VALUES (1)
CREATE SCHEMA s; ALTER TABLE t SET SCHEMA s; ALTER TABLE s.t DROP i
ALTER SCHEMA old RENAME TO s; ALTER TABLE s."Odd name" ADD b int
ALTER TABLE animal ADD c int; UPDATE cat SET c = 1 RETURNING c AS d
CREATE RECURSIVE VIEW r (n) AS SELECT 1 UNION SELECT n FROM r
CREATE TYPE e AS ENUM ('a'); ALTER TABLE t ADD a e DEFAULT 'a'
ALTER TYPE mood ADD VALUE 'sad'; UPDATE t SET x = 'sad' WHERE m::text = 'sad'
ALTER TYPE mood ADD VALUE IF NOT EXISTS 'ok'; UPDATE t SET m = 'ok'
CREATE TABLE a AS SELECT 1 AS b; SELECT b INTO c FROM a; COMMENT ON COLUMN c.b IS 'x'
CREATE EXTENSION citext; ALTER TABLE t ALTER x TYPE citext
ALTER INDEX par_pkey RENAME TO k; ALTER TABLE par DROP CONSTRAINT k CASCADE
ALTER TABLE t ADD a int; ALTER TABLE t DROP a; ALTER TABLE t ADD a int; ANALYZE t
TRUNCATE par, kid, pay
REFRESH MATERIALIZED VIEW kept
UPDATE docs SET id = 2; DELETE FROM docs`);

export const failing = lines(`
ALTER TABLE custmer ADD a int => there is no custmer
ALTER TABLE t ADD a int; UPDATE custmer SET a = 1 => there is no custmer
CREATE TABLE a (b int REFERENCES custmer) => there is no custmer
DROP INDEX nope => there is no nope
ALTER TABLE t ALTER nope TYPE int => public.t has no column nope
ALTER TABLE t DROP nope => has no column nope
ALTER TABLE t RENAME nope TO a => has no column nope
ALTER TABLE t ADD a int; UPDATE t SET b = 1 => has no column b
CREATE INDEX ON t (nope) => has no column nope
ALTER TABLE t DROP CONSTRAINT t_pkey => has no constraint t_pkey
ALTER TABLE t ADD i int => already has a column i
DELETE FROM docs WHERE nope = 1 => no such column: line 1, column 24
DROP VIEW names => used by materialized view public.kept and view public.top
ALTER TABLE par DROP CONSTRAINT par_pkey => foreign key kid_par_fkey on public.kid
DROP MATERIALIZED VIEW kept; DROP VIEW names => used by view public.top.
DROP TYPE mood => column public.t.m
DROP FUNCTION one() => policy own on public.docs
DROP INDEX par_pkey CASCADE => constraint par_pkey on public.par needs
ALTER TABLE par ALTER name TYPE varchar => used by view public.names
TRUNCATE par => a foreign key of public.kid
ALTER TYPE mood ADD VALUE 'sad'; UPDATE t SET m = 'sad' => new value of public.mood
ALTER TYPE mood ADD VALUE 'sad'; INSERT INTO loose VALUES (1, 1, 'sad') => new value
ALTER TYPE mood ADD VALUE 'sad'; DELETE FROM t WHERE m IN ('ok', 'sad') => new value
ALTER TYPE mood ADD VALUE 'sad'; ALTER TABLE t ALTER m SET DEFAULT 'sad' => new value
ALTER TYPE mood ADD VALUE 'sad'; SELECT 'sad'::mood => new value`).map((line) => line.split(" => "));

/** With only the grants that `init` prints. */
export const forbidden = lines(`
ALTER TABLE t ADD a int => public.t belongs to shop_app, and DDL runs as the bot's login
DROP INDEX par_name => belongs to shop_app
ALTER TYPE mood ADD VALUE 'sad' => public.mood belongs to
CREATE TABLE a () => CREATE on schema public
TRUNCATE t => TRUNCATE on public.t
REFRESH MATERIALIZED VIEW kept => a refresh runs as the bot's login
SELECT setval('par_id_seq', 5) => UPDATE on sequence public.par_id_seq
SELECT setval(pg_get_serial_sequence('par', 'id'), coalesce(max(id), 1)) FROM par => UPDATE on sequence`).map((line) =>
  line.split(" => "),
);
