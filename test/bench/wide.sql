-- A table of 20 columns and about 330 bytes a row as CSV. Most rows have quotes, and 1 in 100 has a line end in a value.
CREATE TABLE wide (id bigint PRIMARY KEY, customer_id int, product_id int, quantity int, status text, is_paid boolean,
  price numeric(12,2), total numeric(14,2), discount numeric(5,2), latitude float8, longitude float8, ordered_on date,
  created_at timestamp, updated_at timestamp, country text, city text, email text, token text, address text, remark text);
SELECT setseed(0.47) \g /dev/null
INSERT INTO wide SELECT i, random() * 100000, random() * 5000, 1 + random() * 9, (ARRAY['new', 'paid', 'sent', 'returned'])[1 + i % 4], random() < 0.8,
  random() * 1000, random() * 10000, CASE WHEN random() < 0.3 THEN random() * 50 END, random() * 180 - 90, random() * 360 - 180,
  date '2020-01-01' + i % 2000, timestamp '2020-01-01' + i * interval '97 s', timestamp '2024-01-01' + random() * interval '365 days',
  (ARRAY['DE', 'CN', 'US', 'FR', 'BR'])[1 + i % 5], (ARRAY['München', '上海', 'Boston', 'Lyon', 'São Paulo'])[1 + i % 5],
  'user' || i || '@example.com', md5(i::text), (i % 900 + 1) || ' Main Street, flat ' || i % 40,
  CASE WHEN i % 100 = 0 THEN E'two\nlines with a "quote" ' ELSE 'note ' END || md5('a' || i) || ' ' || md5('b' || i) || ' ' || left(md5('c' || i), i % 32)
FROM generate_series(1, :rows) AS i;
CREATE INDEX ON wide (customer_id);
CREATE INDEX ON wide (created_at);
