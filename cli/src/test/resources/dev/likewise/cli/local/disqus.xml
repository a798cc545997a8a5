<?xml version="1.0" encoding="utf-8"?>
<disqus xmlns="http://disqus.com" xmlns:dsq="http://disqus.com/disqus-internals" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://disqus.com/api/schemas/1.0/disqus.xsd http://disqus.com/api/schemas/1.0/disqus-internals.xsd">
<category dsq:id="1"><forum>example</forum><title>General</title><isDefault>true</isDefault></category>
<thread dsq:id="71">
<id>sunrise</id>
<forum>example</forum>
<category dsq:id="1" />
<link>https://blog.example/sunrise/</link>
<title>A title</title>
<message />
<createdAt>2015-03-01T08:00:00Z</createdAt>
<author><name>Owner</name><isAnonymous>false</isAnonymous><username>owner</username></author>
<isClosed>false</isClosed>
<isDeleted>false</isDeleted>
</thread>
<thread dsq:id="72">
<id>sunrise</id>
<forum>example</forum>
<category dsq:id="1" />
<link>http://blog.example/sunrise/?utm_source=feed</link>
<title>A title</title>
<message />
<createdAt>2015-03-01T08:00:00Z</createdAt>
<author><name>Owner</name><isAnonymous>false</isAnonymous><username>owner</username></author>
<isClosed>false</isClosed>
<isDeleted>false</isDeleted>
</thread>
<thread dsq:id="73">
<id />
<forum>example</forum>
<category dsq:id="1" />
<link>https://blog.example/about/</link>
<title>A title</title>
<message />
<createdAt>2015-03-01T08:00:00Z</createdAt>
<author><name>Owner</name><isAnonymous>false</isAnonymous><username>owner</username></author>
<isClosed>false</isClosed>
<isDeleted>false</isDeleted>
</thread>
<thread dsq:id="74">
<id>gone</id>
<forum>example</forum>
<category dsq:id="1" />
<link>https://blog.example/gone/</link>
<title>A title</title>
<message />
<createdAt>2015-03-01T08:00:00Z</createdAt>
<author><name>Owner</name><isAnonymous>false</isAnonymous><username>owner</username></author>
<isClosed>false</isClosed>
<isDeleted>true</isDeleted>
</thread>
<thread dsq:id="75">
<id />
<forum>example</forum>
<category dsq:id="1" />
<link>https://blog.example/%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4%D0%B4</link>
<title>A title</title>
<message />
<createdAt>2015-03-01T08:00:00Z</createdAt>
<author><name>Owner</name><isAnonymous>false</isAnonymous><username>owner</username></author>
<isClosed>false</isClosed>
<isDeleted>false</isDeleted>
</thread>
<post dsq:id="4103">
<id />
<message>
<![CDATA[<p>Reply to a reply</p>]]>
</message>
<createdAt>2015-03-02T11:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>cy@mail.example</email><name>Cy</name><isAnonymous>false</isAnonymous><username>cy</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
<parent dsq:id="4102" />
</post>
<post dsq:id="4101">
<id />
<message>
<![CDATA[<p>Fish &amp; chips, 1 &lt; 2 🐟</p><p>See <a href="https://a.example/x?a=1&amp;b=2" rel="nofollow noopener">this</a><br>or <a href="https://b.example/">https://b.example/</a></p>]]>
</message>
<createdAt>2015-03-02T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
</post>
<post dsq:id="4102">
<id />
<message>
<![CDATA[<p>Reply</p>]]>
</message>
<createdAt>2015-03-02T10:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>zoe@mail.example</email><name>Zoë K</name><isAnonymous>true</isAnonymous></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
<parent dsq:id="4101" />
</post>
<post dsq:id="4104">
<id />
<message>
<![CDATA[<p>Regretted words</p>]]>
</message>
<createdAt>2015-03-03T09:00:00Z</createdAt>
<isDeleted>true</isDeleted>
<isSpam>false</isSpam>
<author><email>bob@mail.example</email><name>Bob</name><isAnonymous>false</isAnonymous><username>bob</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
</post>
<post dsq:id="4105">
<id />
<message>
<![CDATA[<p>Reply to a deleted comment</p>]]>
</message>
<createdAt>2015-03-03T10:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
<parent dsq:id="4104" />
</post>
<post dsq:id="4106">
<id />
<message>
<![CDATA[<p>Cheap pills</p>]]>
</message>
<createdAt>2015-03-04T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>true</isSpam>
<author><email>pills@mail.example</email><name>pills@mail.example</name><isAnonymous>true</isAnonymous></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
</post>
<post dsq:id="4107">
<id />
<message>
<![CDATA[<p>Reply without a parent</p>]]>
</message>
<createdAt>2015-03-05T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
<parent dsq:id="4000" />
</post>
<post dsq:id="4108">
<id />
<message>
<![CDATA[<p>In a second thread of the page</p>]]>
</message>
<createdAt>2015-03-06T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="72" />
</post>
<post dsq:id="4109">
<id />
<message>
<![CDATA[<p>Not yet approved</p>]]>
</message>
<createdAt>2015-03-07T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<isApproved>false</isApproved>
<author><email>bob@mail.example</email><name>Bob</name><isAnonymous>false</isAnonymous><username>bob</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="71" />
</post>
<post dsq:id="4110">
<id />
<message>
<![CDATA[]]>
</message>
<createdAt>2015-03-08T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="73" />
</post>
<post dsq:id="4111">
<id />
<message>
<![CDATA[<p>In a deleted thread</p>]]>
</message>
<createdAt>2015-03-09T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="74" />
</post>
<post dsq:id="4112">
<id />
<message>
<![CDATA[<p>In a missing thread</p>]]>
</message>
<createdAt>2015-03-10T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="99" />
</post>
<post dsq:id="7412345678">
<id />
<message>
<![CDATA[<p>Under a long URL</p>]]>
</message>
<createdAt>2015-03-11T09:00:00Z</createdAt>
<isDeleted>false</isDeleted>
<isSpam>false</isSpam>
<author><email>ann@mail.example</email><name>Ann</name><isAnonymous>false</isAnonymous><username>ann</username></author>
<ipAddress>203.0.113.7</ipAddress>
<thread dsq:id="75" />
</post>
</disqus>
