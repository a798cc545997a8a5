--
-- PostgreSQL database dump
--

\restrict 2wtNaxQjcddbjkuSSSf0JjUxfnBW5L3BPBSHiCmy0LGHSA8FYSNXGrUppUsLCiM

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Data for Name: likes; Type: TABLE DATA; Schema: public; Owner: postgres
--

COPY public.likes (id, post_id, user_id, note, created_at) FROM stdin;
1	42	ann	two\nlines	2017-07-14 04:40:00.25+02
2	42	zoë	\N	2020-01-13 13:26:40.123456+01
3	42	a,"b"\\c	a\ttab	\N
\.


--
-- Name: likes_id_seq; Type: SEQUENCE SET; Schema: public; Owner: postgres
--

SELECT pg_catalog.setval('public.likes_id_seq', 3, true);


--
-- PostgreSQL database dump complete
--

\unrestrict 2wtNaxQjcddbjkuSSSf0JjUxfnBW5L3BPBSHiCmy0LGHSA8FYSNXGrUppUsLCiM

