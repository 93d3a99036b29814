CREATE TABLE orders (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  customer text NOT NULL,
  total integer NOT NULL CHECK (total > 0)
);

-- Jobs that are committed here, and may not be in Felix yet.
CREATE TABLE outbox (
  position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  -- Random, because a sequence repeats its numbers after the database is restored.
  job_id uuid NOT NULL DEFAULT gen_random_uuid(),
  data jsonb NOT NULL
);
